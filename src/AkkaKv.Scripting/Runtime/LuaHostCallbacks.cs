using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using AkkaKv.Protocol;
using AkkaKv.Scripting.Libraries;
using AkkaKv.Scripting.Native;
using static AkkaKv.Scripting.Native.LuaNative;

namespace AkkaKv.Scripting.Runtime;

/// <summary>The functions by which scripts reach the server. Most of them are called by redis.lua, which checks their arguments.</summary>
internal static unsafe class LuaHostCallbacks
{
    /// <summary>Pushes the table of all host functions and libraries onto the Lua stack.</summary>
    public static void Push(nint state)
    {
        CreateTable(state, 0, 32);
        HostFunction.Add(state, "call", &Call);
        HostFunction.Add(state, "pcall", &CallProtected);
        HostFunction.Add(state, "load", &Load);
        HostFunction.Add(state, "log", &Log);
        HostFunction.Add(state, "tick", &Tick);
        HostFunction.Add(state, "killed", &Killed);
        HostFunction.Add(state, "sha1hex", &Sha1Hex);
        HostFunction.Add(state, "error_text", &ErrorText);
        HostFunction.Add(state, "setresp", &SetResp);
        HostFunction.Add(state, "set_repl", &SetRepl);
        HostFunction.Add(state, "acl_check_cmd", &AclCheckCmd);
        HostFunction.Add(state, "register_function", &RegisterFunction);
        HostFunction.Add(state, "clock", &Clock);
        LuaStringLibrary.AddHelpers(state);
        AddLibrary(state, "base"u8, LuaBaseLibrary.Push);
        AddLibrary(state, "string"u8, LuaStringLibrary.Push);
        AddLibrary(state, "table"u8, LuaTableLibrary.Push);
        AddLibrary(state, "math"u8, LuaMathLibrary.Push);
        AddLibrary(state, "bit"u8, LuaBitLibrary.Push);
        AddLibrary(state, "cjson"u8, LuaCjsonLibrary.Push);
        AddLibrary(state, "cmsgpack"u8, LuaMessagePackLibrary.Push);
        AddLibrary(state, "struct"u8, LuaStructLibrary.Push);
    }

    /// <summary>Converts the Lua string or number at a stack index to text. A string is decoded as Latin-1, and a number is formatted as in Lua 5.1.</summary>
    public static string TextOf(nint state, int index) => Type(state, index) == LuaType.Number
        ? ToNumber(state, index).ToString("g14", CultureInfo.InvariantCulture)
        : Encoding.Latin1.GetString(ToBytes(state, index));

    private static void AddLibrary(nint state, ReadOnlySpan<byte> name, Action<nint> push)
    {
        PushBytes(state, name);
        push(state);
        RawSet(state, -3);
    }

    private static int Tick(LuaRuntime runtime, nint state)
    {
        if (runtime.Tick(state))
        {
            return 0;
        }

        // Lua calls no hook in the handler of an error that a hook has raised, so an endless handler is ended here.
        PushBoolean(state, 0);
        return HostFunction.Raise(state);
    }

    private static int Call(LuaRuntime runtime, nint state) => TryCall(runtime, state) ? 1 : HostFunction.Raise(state);

    private static int CallProtected(LuaRuntime runtime, nint state)
    {
        TryCall(runtime, state);
        return 1;
    }

    /// <summary>Runs a script's command. Pushes the reply, or returns false and pushes an error table.</summary>
    private static bool TryCall(LuaRuntime runtime, nint state)
    {
        int count = GetTop(state);
        if (count == 0)
        {
            return Refuse(state, "ERR Please specify at least one argument for this redis lib call"u8);
        }

        if (!TryCollect(runtime, state, count))
        {
            return Refuse(state, "ERR Lua redis lib command arguments must be strings or integers"u8);
        }

        ReadOnlySpan<byte> reply = runtime.Host.Call(runtime.Request.Build());
        if (runtime.Host.StopReason is { } reason)
        {
            runtime.Kill(state, reason);
        }

        return new RespToLuaConverter(state, reply).TryPush() ? reply[0] != '-' : Refuse(state, "ERR reached lua stack limit"u8);
    }

    private static bool Refuse(nint state, ReadOnlySpan<byte> text)
    {
        RespToLuaConverter.PushError(state, text, isCounted: false);
        return false;
    }

    private static int RaiseRefusal(nint state, ReadOnlySpan<byte> text)
    {
        Refuse(state, text);
        return HostFunction.Raise(state);
    }

    private static bool TryCollect(LuaRuntime runtime, nint state, int count)
    {
        RequestBuilder request = runtime.Request;
        request.Clear();
        Span<byte> digits = stackalloc byte[32];
        for (int i = 1; i <= count; i++)
        {
            switch (Type(state, i))
            {
                case LuaType.String:
                    request.Add(BytesOfString(state, i));
                    break;
                case LuaType.Number:
                    // Redis formats a number argument of a command with 17 significant digits, whereas Lua would use 14.
                    double number = ToNumber(state, i);
                    request.Add(
                        digits[..(runtime.Host.ShortestDoubles ? ShortestDoubleFormatter.FormatArgument(number, digits) : FormatNumber(number, digits))]);
                    break;
                default:
                    return false;
            }
        }

        return true;
    }

    private static int FormatNumber(double value, Span<byte> destination)
    {
        if (value == Math.Truncate(value) && Math.Abs(value) < 1e15 && !(value == 0 && double.IsNegative(value)))
        {
            System.Buffers.Text.Utf8Formatter.TryFormat((long)value, destination, out int length);
            return length;
        }

        return ReplyWriter.FormatDouble(value, destination);
    }

    private static int Load(LuaRuntime runtime, nint state)
    {
        // Each chunk counts its own passes, so a script that keeps loading new ones would never be checked.
        runtime.Tick(state);
        byte[] source = ToBytes(state, 1).ToArray();
        string name = TextOf(state, 2);
        string? error = runtime.PushCompiled(state, source, Encoding.Latin1.GetBytes(name));
        if (error is null)
        {
            return 1;
        }

        PushNil(state);
        PushBytes(state, Encoding.Latin1.GetBytes(error));
        return 2;
    }

    private static int Log(LuaRuntime runtime, nint state)
    {
        runtime.Host.Log((int)ToInteger(state, 1), ToBytes(state, 2));
        return 0;
    }

    private static int Killed(LuaRuntime runtime, nint state)
    {
        if (runtime.KillReason is not { } reason)
        {
            return 0;
        }

        PushBytes(state, Encoding.Latin1.GetBytes(reason));
        return 1;
    }

    private static int Sha1Hex(LuaRuntime runtime, nint state)
    {
        if (GetTop(state) != 1)
        {
            return RaiseRefusal(state, "ERR wrong number of arguments"u8);
        }

        runtime.Sha1.AppendData(Type(state, 1) is LuaType.String or LuaType.Number ? new LuaFunctionArguments(state, "sha1hex").Bytes(1) : default);
        Span<byte> digest = stackalloc byte[SHA1.HashSizeInBytes];
        runtime.Sha1.GetHashAndReset(digest);
        Span<byte> digits = stackalloc byte[2 * SHA1.HashSizeInBytes];
        Convert.TryToHexStringLower(digest, digits, out _);
        PushBytes(state, digits);
        return 1;
    }

    /// <summary>
    /// Formats a script's error text as "CODE message", like Redis's luaPushErrorBuff in script_lua.c. The code is everything before the first space, line
    /// breaks included, or ERR if there is no space. A leading '-' and line breaks around the message are dropped.
    /// </summary>
    private static int ErrorText(LuaRuntime runtime, nint state)
    {
        string text = TextOf(state, 1);
        int zero = text.IndexOf('\0', StringComparison.Ordinal);
        text = (zero < 0 ? text : text[..zero]).TrimEnd('\r', '\n');
        text = text.StartsWith('-') ? text[1..] : text;
        int blank = text.IndexOf(' ', StringComparison.Ordinal);
        string code = blank < 0 ? "ERR" : text[..blank];
        PushBytes(state, Encoding.Latin1.GetBytes($"{code} {text[(blank + 1)..].Trim('\r', '\n')}"));
        return 1;
    }

    private static int SetResp(LuaRuntime runtime, nint state)
    {
        runtime.Host.SetRespVersion((int)ToInteger(state, 1));
        return 0;
    }

    private static int SetRepl(LuaRuntime runtime, nint state)
    {
        runtime.Host.SetReplication((int)ToInteger(state, 1));
        return 0;
    }

    private static int AclCheckCmd(LuaRuntime runtime, nint state)
    {
        int count = GetTop(state);
        if (count == 0)
        {
            return RaiseRefusal(state, "ERR Please specify at least one argument for this redis lib call"u8);
        }

        if (!TryCollect(runtime, state, count))
        {
            return RaiseRefusal(state, "ERR redis.acl_check_cmd() require a command arguments to be strings or integers"u8);
        }

        if (runtime.Host.MayRun(runtime.Request.Build()) is not { } may)
        {
            return RaiseRefusal(state, "ERR Invalid command passed to redis.acl_check_cmd()"u8);
        }

        PushBoolean(state, may ? 1 : 0);
        return 1;
    }

    private static int RegisterFunction(LuaRuntime runtime, nint state)
    {
        if (runtime.Registrations.Register(state) is not { } message)
        {
            return 0;
        }

        PushBytes(state, Encoding.Latin1.GetBytes(message));
        return 1;
    }

    private static int Clock(LuaRuntime runtime, nint state)
    {
        PushNumber(state, runtime.Host.ClockSeconds);
        return 1;
    }
}
