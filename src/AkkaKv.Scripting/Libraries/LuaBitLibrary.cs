using System.Buffers.Binary;
using System.Globalization;
using System.Runtime.CompilerServices;
using AkkaKv.Scripting.Native;
using AkkaKv.Scripting.Runtime;
using static AkkaKv.Scripting.Native.LuaNative;

namespace AkkaKv.Scripting.Libraries;

/// <summary>The Lua library <c>bit</c>, which works on signed numbers of 32 bits. Like C#, it uses the lowest five bits of a shift's count.</summary>
internal static unsafe class LuaBitLibrary
{
    /// <summary>Adding 2^52 + 2^51 rounds a number to an integer, which is then in the lowest bits of the sum.</summary>
    private const double RoundingOffset = 6755399441055744.0;

    private const int HexDigitsMax = 8;

    /// <summary>Pushes the table of the functions.</summary>
    public static void Push(nint state)
    {
        CreateTable(state, 0, 16);
        HostFunction.Add(state, "arshift", &ShiftRightSigned);
        HostFunction.Add(state, "band", &And);
        HostFunction.Add(state, "bnot", &Not);
        HostFunction.Add(state, "bor", &Or);
        HostFunction.Add(state, "bswap", &Swap);
        HostFunction.Add(state, "bxor", &Xor);
        HostFunction.Add(state, "lshift", &ShiftLeft);
        HostFunction.Add(state, "rol", &RotateLeft);
        HostFunction.Add(state, "ror", &RotateRight);
        HostFunction.Add(state, "rshift", &ShiftRight);
        HostFunction.Add(state, "tobit", &ToBits);
        HostFunction.Add(state, "tohex", &ToHex);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static int Bits(nint state, int index, string function) =>
        (int)BitConverter.DoubleToInt64Bits(new LuaFunctionArguments(state, function).Number(index) + RoundingOffset);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static int Return(nint state, int bits)
    {
        PushNumber(state, bits);
        return 1;
    }

    private static int ShiftRightSigned(LuaRuntime runtime, nint state) => Return(state, Bits(state, 1, "arshift") >> Bits(state, 2, "arshift"));

    private static int Not(LuaRuntime runtime, nint state) => Return(state, ~Bits(state, 1, "bnot"));

    private static int Swap(LuaRuntime runtime, nint state) => Return(state, BinaryPrimitives.ReverseEndianness(Bits(state, 1, "bswap")));

    private static int ShiftLeft(LuaRuntime runtime, nint state) => Return(state, Bits(state, 1, "lshift") << Bits(state, 2, "lshift"));

    private static int RotateLeft(LuaRuntime runtime, nint state) => Return(state, int.RotateLeft(Bits(state, 1, "rol"), Bits(state, 2, "rol")));

    private static int RotateRight(LuaRuntime runtime, nint state) => Return(state, int.RotateRight(Bits(state, 1, "ror"), Bits(state, 2, "ror")));

    private static int ShiftRight(LuaRuntime runtime, nint state) => Return(state, Bits(state, 1, "rshift") >>> Bits(state, 2, "rshift"));

    private static int ToBits(LuaRuntime runtime, nint state) => Return(state, Bits(state, 1, "tobit"));

    private static int And(LuaRuntime runtime, nint state)
    {
        int bits = Bits(state, 1, "band");
        for (int i = GetTop(state); i > 1; i--)
        {
            bits &= Bits(state, i, "band");
        }

        return Return(state, bits);
    }

    private static int Or(LuaRuntime runtime, nint state)
    {
        int bits = Bits(state, 1, "bor");
        for (int i = GetTop(state); i > 1; i--)
        {
            bits |= Bits(state, i, "bor");
        }

        return Return(state, bits);
    }

    private static int Xor(LuaRuntime runtime, nint state)
    {
        int bits = Bits(state, 1, "bxor");
        for (int i = GetTop(state); i > 1; i--)
        {
            bits ^= Bits(state, i, "bxor");
        }

        return Return(state, bits);
    }

    /// <summary>A negative number of digits asks for capital letters.</summary>
    private static int ToHex(LuaRuntime runtime, nint state)
    {
        int bits = Bits(state, 1, "tohex");
        long count = Type(state, 2) is LuaType.None or LuaType.Nil ? HexDigitsMax : Bits(state, 2, "tohex");
        Span<byte> digits = stackalloc byte[HexDigitsMax];
        bits.TryFormat(digits, out _, count < 0 ? "X8" : "x8", CultureInfo.InvariantCulture);
        PushBytes(state, digits[^(int)Math.Min(Math.Abs(count), HexDigitsMax)..]);
        return 1;
    }
}
