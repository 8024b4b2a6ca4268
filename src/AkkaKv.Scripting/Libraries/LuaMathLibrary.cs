using System.Runtime.CompilerServices;
using AkkaKv.Scripting.Native;
using AkkaKv.Scripting.Runtime;
using static AkkaKv.Scripting.Native.LuaNative;

namespace AkkaKv.Scripting.Libraries;

/// <summary>The mathematical functions of Lua 5.1 that 5.4 lacks or treats differently, and Redis's random numbers.</summary>
internal static unsafe class LuaMathLibrary
{
    /// <summary>Pushes the table of the functions.</summary>
    public static void Push(nint state)
    {
        CreateTable(state, 0, 32);
        HostFunction.Add(state, "atan", &Atan);
        HostFunction.Add(state, "atan2", &Atan2);
        HostFunction.Add(state, "ceil", &Ceiling);
        HostFunction.Add(state, "cosh", &Cosh);
        HostFunction.Add(state, "floor", &Floor);
        HostFunction.Add(state, "fmod", &Remainder);
        HostFunction.Add(state, "frexp", &Split);
        HostFunction.Add(state, "ldexp", &Scale);
        HostFunction.Add(state, "log", &Log);
        HostFunction.Add(state, "log10", &Log10);
        HostFunction.Add(state, "max", &Max);
        HostFunction.Add(state, "min", &Min);
        HostFunction.Add(state, "pow", &Power);
        HostFunction.Add(state, "random", &Random);
        HostFunction.Add(state, "randomseed", &Seed);
        HostFunction.Add(state, "sinh", &Sinh);
        HostFunction.Add(state, "tanh", &Tanh);
    }

    /// <summary>Reads an argument. Adding 0 drops the sign of a negative zero, which would otherwise show in the text of a result.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static double Number(nint state, int index, string function) => new LuaFunctionArguments(state, function).Number(index) + 0.0;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static int Return(nint state, double value)
    {
        PushNumber(state, value);
        return 1;
    }

    private static int Atan(LuaRuntime runtime, nint state) => Return(state, Math.Atan2(Number(state, 1, "atan"), 1));

    private static int Atan2(LuaRuntime runtime, nint state) => Return(state, Math.Atan2(Number(state, 1, "atan2"), Number(state, 2, "atan2")));

    private static int Ceiling(LuaRuntime runtime, nint state) => Return(state, Math.Ceiling(new LuaFunctionArguments(state, "ceil").Number(1)));

    private static int Cosh(LuaRuntime runtime, nint state) => Return(state, Math.Cosh(Number(state, 1, "cosh")));

    private static int Floor(LuaRuntime runtime, nint state) => Return(state, Math.Floor(Number(state, 1, "floor")));

    private static int Remainder(LuaRuntime runtime, nint state) => Return(state, Number(state, 1, "fmod") % Number(state, 2, "fmod"));

    private static int Scale(LuaRuntime runtime, nint state) =>
        Return(state, Number(state, 1, "ldexp") * Math.Pow(2, LuaToRespConverter.Truncate(Number(state, 2, "ldexp"))));

    private static int Log(LuaRuntime runtime, nint state) => Return(state, Math.Log(Number(state, 1, "log")));

    private static int Log10(LuaRuntime runtime, nint state) => Return(state, Math.Log10(Number(state, 1, "log10")));

    private static int Max(LuaRuntime runtime, nint state) => Extreme(runtime, state, "max", sign: 1);

    private static int Min(LuaRuntime runtime, nint state) => Extreme(runtime, state, "min", sign: -1);

    /// <summary>Finds the largest or the smallest argument. Strings, such as those of ARGV, count as numbers; Lua 5.4 would compare them as text.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static int Extreme(LuaRuntime runtime, nint state, string function, int sign)
    {
        double best = 0;
        for (int index = 1, count = GetTop(state); index == 1 || index <= count; index++)
        {
            if ((TryToNumber(state, index, out double number) ? number : LuaBaseLibrary.ParseNonFinite(state, index)) is not { } value)
            {
                return ExtremeOfOthers(runtime, state, function, sign, index);
            }

            best = index == 1 || sign * value > sign * best ? value : best;
        }

        return Return(state, best);
    }

    /// <summary>Redis refuses these arguments, but released versions accept whatever Lua 5.4 can compare, such as words, or tables with <c>__lt</c>.</summary>
    private static int ExtremeOfOthers(LuaRuntime runtime, nint state, string function, int sign, int refused)
    {
        LuaErrorException refusal = new LuaFunctionArguments(state, function).WrongType(refused, "number");
        return NativeStringFunction.Run(state, runtime.Allocator, sign > 0 ? RegistrySlot.NativeMax : RegistrySlot.NativeMin, GetTop(state)) switch
        {
            0 => 1,
            StatusMemoryError => throw LuaErrorException.OutOfMemory(),
            _ => throw refusal,
        };
    }

    private static int Power(LuaRuntime runtime, nint state) => Return(state, Math.Pow(Number(state, 1, "pow"), Number(state, 2, "pow")));

    private static int Sinh(LuaRuntime runtime, nint state) => Return(state, Math.Sinh(Number(state, 1, "sinh")));

    private static int Tanh(LuaRuntime runtime, nint state) => Return(state, Math.Tanh(Number(state, 1, "tanh")));

    /// <summary>Splits a number into a fraction from 0.5 up to 1, and a power of two.</summary>
    private static int Split(LuaRuntime runtime, nint state)
    {
        double value = Number(state, 1, "frexp");
        int exponent = value == 0 || !double.IsFinite(value) ? 0 : Math.ILogB(value) + 1;
        PushNumber(state, Math.ScaleB(value, -exponent));
        PushInteger(state, exponent);
        return 2;
    }

    private static int Seed(LuaRuntime runtime, nint state)
    {
        runtime.Random.Seed(unchecked((uint)new LuaFunctionArguments(state, "randomseed").Integer(1)));
        return 0;
    }

    private static int Random(LuaRuntime runtime, nint state)
    {
        double fraction = runtime.Random.Next() % int.MaxValue / (double)int.MaxValue;
        int count = GetTop(state);
        if (count == 0)
        {
            return Return(state, fraction);
        }

        if (count > 2)
        {
            throw new LuaErrorException("wrong number of arguments");
        }

        var arguments = new LuaFunctionArguments(state, "random");
        long low = count == 1 ? 1 : arguments.Integer(1);
        long high = arguments.Integer(count);
        return low <= high ? Return(state, (long)Math.Floor(fraction * (high - low + 1)) + low) : throw arguments.ArgumentError(count, "interval is empty");
    }
}
