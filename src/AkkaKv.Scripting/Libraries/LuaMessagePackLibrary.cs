using AkkaKv.Scripting.Runtime;
using static AkkaKv.Scripting.Native.LuaNative;

namespace AkkaKv.Scripting.Libraries;

/// <summary>The Lua library <c>cmsgpack</c>, which packs and unpacks MessagePack for scripts.</summary>
internal static unsafe class LuaMessagePackLibrary
{
    /// <summary>Pushes the table of cmsgpack's functions onto the Lua stack.</summary>
    public static void Push(nint state)
    {
        CreateTable(state, 0, 8);
        HostFunction.Add(state, "pack", &Pack);
        HostFunction.Add(state, "unpack", &Unpack);
        HostFunction.Add(state, "unpack_one", &UnpackOne);
        HostFunction.Add(state, "unpack_limit", &UnpackLimit);
        LuaCjsonLibrary.Constant(state, "_NAME", "cmsgpack");
        LuaCjsonLibrary.Constant(state, "_VERSION", "lua-cmsgpack 0.4.0");
        LuaCjsonLibrary.Constant(state, "_COPYRIGHT", "Copyright (C) 2012, Salvatore Sanfilippo");
        LuaCjsonLibrary.Constant(state, "_DESCRIPTION", "MessagePack C implementation for Lua");
    }

    private static int Pack(LuaRuntime runtime, nint state)
    {
        int count = GetTop(state);
        if (count == 0)
        {
            throw LuaErrorException.Argument(0, "pack", "MessagePack pack needs input.");
        }

        runtime.Scratch.Clear();
        CheckStack(state, 2);
        for (int i = 1; i <= count; i++)
        {
            PushValue(state, i);
            new MessagePackWriter(state, runtime.Scratch).Write();
            Pop(state, 1);
        }

        PushBytes(state, runtime.Scratch.Written);
        return 1;
    }

    private static int Unpack(LuaRuntime runtime, nint state) => PushValues(state, "unpack", 0, 0);

    private static int UnpackOne(LuaRuntime runtime, nint state) =>
        PushValues(state, "unpack_one", 1, new LuaFunctionArguments(state, "unpack_one").Integer(2, 0));

    private static int UnpackLimit(LuaRuntime runtime, nint state)
    {
        var arguments = new LuaFunctionArguments(state, "unpack_limit");
        long limit = arguments.Integer(2);
        return PushValues(state, "unpack_limit", limit, arguments.Integer(3, 0));
    }

    private static int PushValues(nint state, string function, long limit, long offset)
    {
        ReadOnlySpan<byte> input = new LuaFunctionArguments(state, function).Bytes(1);
        if (offset < 0 || limit < 0)
        {
            throw new LuaErrorException($"Invalid request to unpack with offset of {offset} and limit of {input.Length}.");
        }

        if (offset > input.Length)
        {
            throw new LuaErrorException($"Start offset {offset} greater than input length {input.Length}.");
        }

        bool all = limit == 0 && offset == 0;
        var reader = new MessagePackReader(state, input[(int)offset..]);
        int position = GetTop(state) + 1;
        int count = 0;
        while (reader.Left > 0 && (all || count < limit))
        {
            reader.Push();
            count++;
        }

        if (all)
        {
            return count;
        }

        PushNumber(state, reader.Left == 0 ? -1 : input.Length - reader.Left);
        Rotate(state, position, 1);
        return count + 1;
    }
}
