using System.Text;
using AkkaKv.Scripting.Native;
using AkkaKv.Scripting.Runtime;
using static AkkaKv.Scripting.Native.LuaNative;

namespace AkkaKv.Scripting.Libraries;

/// <summary>The Lua library <c>cjson</c>, which encodes and decodes JSON for scripts.</summary>
internal static unsafe class LuaCjsonLibrary
{
    /// <summary>The name of the metatable field that makes cjson encode a Lua table as a JSON array.</summary>
    public static ReadOnlySpan<byte> ArrayMark => "__is_cjson_array"u8;

    /// <summary>Pushes the table of cjson's functions onto the Lua stack.</summary>
    public static void Push(nint state)
    {
        CreateTable(state, 0, 16);
        HostFunction.Add(state, "encode", &Encode);
        HostFunction.Add(state, "decode", &Decode);
        HostFunction.Add(state, "encode_sparse_array", &EncodeSparseArray);
        HostFunction.Add(state, "encode_max_depth", &EncodeMaxDepth);
        HostFunction.Add(state, "decode_max_depth", &DecodeMaxDepth);
        HostFunction.Add(state, "encode_number_precision", &EncodeNumberPrecision);
        HostFunction.Add(state, "encode_keep_buffer", &EncodeKeepBuffer);
        HostFunction.Add(state, "encode_invalid_numbers", &EncodeInvalidNumbers);
        HostFunction.Add(state, "decode_invalid_numbers", &DecodeInvalidNumbers);
        HostFunction.Add(state, "decode_array_with_array_mt", &MarkArrays);
        Constant(state, "_NAME", "cjson");
        Constant(state, "_VERSION", "2.1.0");
        PushBytes(state, "null"u8);
        PushLightUserData(state, 0);
        RawSet(state, -3);
    }

    internal static void Constant(nint state, string name, string value)
    {
        PushBytes(state, Encoding.ASCII.GetBytes(name));
        PushBytes(state, Encoding.ASCII.GetBytes(value));
        RawSet(state, -3);
    }

    private static int Encode(LuaRuntime runtime, nint state)
    {
        if (GetTop(state) != 1)
        {
            throw LuaErrorException.Argument(1, "encode", "expected 1 argument");
        }

        runtime.Scratch.Clear();
        new JsonEncoder(state, runtime.Json, runtime.Scratch).Write();
        PushBytes(state, runtime.Scratch.Written);
        return 1;
    }

    private static int Decode(LuaRuntime runtime, nint state)
    {
        if (GetTop(state) != 1)
        {
            throw LuaErrorException.Argument(1, "decode", "expected 1 argument");
        }

        // The JSON text stays on the Lua stack while it is decoded, so Lua will not move or free it.
        ReadOnlySpan<byte> text = new LuaFunctionArguments(state, "decode").Bytes(1);
        new JsonDecoder(state, runtime.Json, text, runtime.Scratch).Push();
        return 1;
    }

    private static int EncodeSparseArray(LuaRuntime runtime, nint state)
    {
        LuaCjsonSettings settings = runtime.Json;
        CheckCount(state, 3);
        settings.SparseConvert = Flag(state, 1, "encode_sparse_array", settings.SparseConvert);
        settings.SparseRatio = Integer(state, 2, "encode_sparse_array", 0, int.MaxValue, settings.SparseRatio);
        settings.SparseSafe = Integer(state, 3, "encode_sparse_array", 0, int.MaxValue, settings.SparseSafe);
        PushBoolean(state, settings.SparseConvert ? 1 : 0);
        PushNumber(state, settings.SparseRatio);
        PushNumber(state, settings.SparseSafe);
        return 3;
    }

    private static int EncodeMaxDepth(LuaRuntime runtime, nint state)
    {
        CheckCount(state, 1);
        PushNumber(state, runtime.Json.EncodeDepthMax = Integer(state, 1, "encode_max_depth", 1, int.MaxValue, runtime.Json.EncodeDepthMax));
        return 1;
    }

    private static int DecodeMaxDepth(LuaRuntime runtime, nint state)
    {
        CheckCount(state, 1);
        PushNumber(state, runtime.Json.DecodeDepthMax = Integer(state, 1, "decode_max_depth", 1, int.MaxValue, runtime.Json.DecodeDepthMax));
        return 1;
    }

    private static int EncodeNumberPrecision(LuaRuntime runtime, nint state)
    {
        CheckCount(state, 1);
        PushNumber(state, runtime.Json.Precision = Integer(state, 1, "encode_number_precision", 1, 14, runtime.Json.Precision));
        return 1;
    }

    private static int EncodeKeepBuffer(LuaRuntime runtime, nint state)
    {
        CheckCount(state, 1);
        runtime.Json.KeepBuffer = Flag(state, 1, "encode_keep_buffer", runtime.Json.KeepBuffer);
        PushBoolean(state, runtime.Json.KeepBuffer ? 1 : 0);
        return 1;
    }

    private static int EncodeInvalidNumbers(LuaRuntime runtime, nint state)
    {
        CheckCount(state, 1);
        if (Type(state, 1) == LuaType.String && ToBytes(state, 1).SequenceEqual("null"u8))
        {
            runtime.Json.EncodeInvalidNumbers = NonFiniteNumberEncoding.Null;
        }
        else if (Type(state, 1) is not (LuaType.None or LuaType.Nil))
        {
            runtime.Json.EncodeInvalidNumbers = Flag(state, 1, "encode_invalid_numbers", false)
                ? NonFiniteNumberEncoding.Written
                : NonFiniteNumberEncoding.Refused;
        }

        if (runtime.Json.EncodeInvalidNumbers == NonFiniteNumberEncoding.Null)
        {
            PushBytes(state, "null"u8);
        }
        else
        {
            PushBoolean(state, runtime.Json.EncodeInvalidNumbers == NonFiniteNumberEncoding.Written ? 1 : 0);
        }

        return 1;
    }

    private static int DecodeInvalidNumbers(LuaRuntime runtime, nint state)
    {
        CheckCount(state, 1);
        runtime.Json.DecodeInvalidNumbers = Flag(state, 1, "decode_invalid_numbers", runtime.Json.DecodeInvalidNumbers);
        PushBoolean(state, runtime.Json.DecodeInvalidNumbers ? 1 : 0);
        return 1;
    }

    private static int MarkArrays(LuaRuntime runtime, nint state)
    {
        CheckCount(state, 1);
        runtime.Json.MarksArrays = Flag(state, 1, "decode_array_with_array_mt", runtime.Json.MarksArrays);
        PushBoolean(state, runtime.Json.MarksArrays ? 1 : 0);
        return 1;
    }

    private static void CheckCount(nint state, int max)
    {
        if (GetTop(state) > max)
        {
            throw new LuaErrorException("found too many arguments");
        }
    }

    private static int Integer(nint state, int index, string function, int min, int max, int otherwise)
    {
        if (Type(state, index) is LuaType.None or LuaType.Nil)
        {
            return otherwise;
        }

        long value = new LuaFunctionArguments(state, function).Integer(index);
        return value >= min && value <= max
            ? (int)value
            : throw LuaErrorException.Argument(index, function, $"expected integer between {min} and {max}");
    }

    private static bool Flag(nint state, int index, string function, bool otherwise) => Type(state, index) switch
    {
        LuaType.None or LuaType.Nil => otherwise,
        LuaType.Boolean => ToBoolean(state, index) != 0,
        LuaType.String when ToBytes(state, index).SequenceEqual("on"u8) => true,
        LuaType.String when ToBytes(state, index).SequenceEqual("off"u8) => false,
        LuaType.String => throw LuaErrorException.Argument(index, function, $"invalid option '{Encoding.Latin1.GetString(ToBytes(state, index))}'"),
        _ => throw LuaErrorException.Argument(index, function, $"string expected, got {LuaTypeNames.Of(state, index)}"),
    };
}
