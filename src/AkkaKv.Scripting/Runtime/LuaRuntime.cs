using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;
using AkkaKv.Protocol;
using AkkaKv.Scripting.Compatibility;
using AkkaKv.Scripting.Libraries;
using AkkaKv.Scripting.Native;
using static AkkaKv.Scripting.Native.LuaNative;

namespace AkkaKv.Scripting.Runtime;

/// <summary>One Lua state, set up as in Redis: it runs Lua 5.1 scripts in a sandbox with read-only globals. Only one thread may use it at a time.</summary>
public sealed class LuaRuntime : IDisposable
{
    private const long WorkingBytesKeptMax = 4 * 1024 * 1024;

    private static readonly string[] PreludeFiles = ["errors.lua", "operators.lua", "base.lua", "matches.lua", "text.lua", "tables.lua"];

    private static readonly (string Part, RegistrySlot Slot)[] PartsOfHostFunctions =
    [
        ("handover", RegistrySlot.Handover), ("real_of", RegistrySlot.ReadOnlyTables), ("native_find", RegistrySlot.NativeFind),
        ("native_max", RegistrySlot.NativeMax), ("native_min", RegistrySlot.NativeMin),
        ("native_match", RegistrySlot.NativeMatch), ("native_format", RegistrySlot.NativeFormat), ("concat_through_index", RegistrySlot.ConcatThroughIndex),
    ];

    private readonly LuaAllocator _allocator = new();
    private readonly IScriptHost _host;
    private readonly Dictionary<string, int> _parts = [];
    private long _liveBytes;
    private int _handler;
    private int _globals;
    private int _keys;
    private int _argv;
    private GCHandle<LuaRuntime> _self;
    private nint _state;
    private IncrementalHash? _sha1;

    /// <summary>Creates a new sandboxed Lua state.</summary>
    /// <param name="host">The interface through which running scripts call back into the server.</param>
    /// <param name="version">The version text that scripts see as REDIS_VERSION.</param>
    /// <param name="versionNumber">The version number that scripts see as REDIS_VERSION_NUM.</param>
    public unsafe LuaRuntime(IScriptHost host, string version, int versionNumber)
    {
        _host = host;
        Text = new LuaStringBuilder(_allocator);
        if (NativeLuaLoader.Problem is { } problem)
        {
            throw new InvalidOperationException(problem);
        }

        _state = NewState(LuaAllocator.Function, _allocator.UserData);
        if (_state == 0)
        {
            throw new InvalidOperationException("Lua has no memory for a new state.");
        }

        _self = new GCHandle<LuaRuntime>(this);
        ExtraSpace(_state) = GCHandle<LuaRuntime>.ToIntPtr(_self);
        RunPrelude(version, versionNumber);
    }

    /// <summary>The memory limit of the Lua state while scripts run, in bytes.</summary>
    public long MemoryLimit
    {
        get => _allocator.LimitBytes;
        set => _allocator.LimitBytes = value;
    }

    /// <summary>The memory used by the Lua state, in bytes.</summary>
    public long UsedMemory => _allocator.UsedBytes;

    /// <summary>The functions that the most recently loaded Lua library has registered with redis.register_function.</summary>
    internal FunctionRegistrations Registrations { get; } = new();

    internal LuaAllocator Allocator => _allocator;

    internal IScriptHost Host => _host;

    internal RequestBuilder Request { get; } = new();

    internal LuaCjsonSettings Json { get; } = new();

    internal ByteBuilder Scratch { get; } = new();

    internal LuaStringBuilder Text { get; }

    /// <summary>The hash of <c>redis.sha1hex</c>. It is kept, because setting one up takes longer than hashing a short text.</summary>
    internal IncrementalHash Sha1 => _sha1 ??= IncrementalHash.CreateHash(HashAlgorithmName.SHA1);

    /// <summary>The reason for aborting the running script, or null.</summary>
    internal string? KillReason { get; private set; }

    /// <summary>An exception from managed code that a script called. It is rethrown when the script has ended.</summary>
    internal Exception? Failure { get; private set; }

    /// <inheritdoc/>
    public void Dispose()
    {
        if (_state != 0)
        {
            Close(_state);
            _state = 0;
            _self.Dispose();
            Text.Dispose();
            _sha1?.Dispose();
            _allocator.Dispose();
        }
    }

    /// <summary>Compiles a script and returns a reference to it, or 0 with an error.</summary>
    /// <param name="source">The script's Lua 5.1 source.</param>
    /// <param name="chunkName">The name in error messages, such as <c>@user_script</c>.</param>
    /// <param name="error">The compile error with its position; null on success.</param>
    public int Compile(ReadOnlyMemory<byte> source, string chunkName, out string? error)
    {
        error = PushCompiled(_state, source, Encoding.Latin1.GetBytes(chunkName));
        return error is null ? Reference(_state, RegistryIndex) : 0;
    }

    /// <summary>Forgets a compiled script or a function, which takes about the given memory.</summary>
    public void Release(int reference, long estimatedBytes = 0)
    {
        Unreference(_state, RegistryIndex, reference);
        _liveBytes -= estimatedBytes;
    }

    /// <summary>
    /// Frees what finished scripts have left, if that may be much. Lua's collector runs only while scripts allocate, so it would keep the last one's garbage.
    /// Returns by how many bytes the state is below its peak since the last release.
    /// </summary>
    public long ReleaseWorkingMemory()
    {
        Request.Clear();
        Scratch.Clear();
        Text.Trim();
        long peakBytes = _allocator.PeakBytes;
        if (peakBytes - _liveBytes < WorkingBytesKeptMax + (_liveBytes / 4))
        {
            return 0;
        }

        if (_keys != 0)
        {
            RawGetIndex(_state, RegistryIndex, _globals);
            foreach (int name in (ReadOnlySpan<int>)[_keys, _argv])
            {
                RawGetIndex(_state, RegistryIndex, name);
                PushBoolean(_state, 0);
                RawSet(_state, -3);
            }

            Pop(_state, 1);
        }

        long before = UsedMemory;
        CollectGarbage();
        _allocator.PeakBytes = UsedMemory;

        // A collection only halves the table of strings, so one that has freed much is followed by another.
        _liveBytes = UsedMemory < before * 3 / 4 ? 0 : UsedMemory;
        return peakBytes - UsedMemory;
    }

    /// <summary>Runs a compiled script with KEYS and ARGV as globals. Its result stays on the stack for <see cref="WriteValue"/>.</summary>
    /// <param name="reference">The reference to the compiled script, as returned by <see cref="Compile"/>.</param>
    /// <param name="arguments">The request, with <paramref name="keyCount"/> keys from <paramref name="firstKey"/> on, followed by the other arguments.</param>
    /// <param name="firstKey">The first key's index.</param>
    /// <param name="keyCount">The number of keys passed to the script.</param>
    public ScriptResult RunScript(int reference, in RequestArguments arguments, int firstKey, int keyCount)
    {
        Begin(reference);
        RawGetIndex(_state, RegistryIndex, _globals);
        if (_keys == 0)
        {
            _keys = ReserveGlobal("KEYS"u8);
            _argv = ReserveGlobal("ARGV"u8);
        }

        RawGetIndex(_state, RegistryIndex, _keys);
        PushTable(arguments, firstKey, keyCount);
        SetReserved(_state, -3);
        RawGetIndex(_state, RegistryIndex, _argv);
        PushTable(arguments, firstKey + keyCount, arguments.Count - firstKey - keyCount);
        SetReserved(_state, -3);
        Pop(_state, 1);
        return Run(0);
    }

    /// <summary>Calls a registered function with its keys and arguments; see <see cref="RunScript"/>.</summary>
    public ScriptResult RunFunction(int reference, in RequestArguments arguments, int firstKey, int keyCount)
    {
        Begin(reference);
        PushTable(arguments, firstKey, keyCount);
        PushTable(arguments, firstKey + keyCount, arguments.Count - firstKey - keyCount);
        return Run(2);
    }

    /// <summary>
    /// Runs a function library's code, which registers its functions. The caller owns the registered functions; if loading fails, they are released.
    /// </summary>
    public ScriptResult LoadLibrary(int reference, out IReadOnlyList<RegisteredFunction> functions)
    {
        Registrations.Begin();
        CallPart("begin_load");
        Begin(reference);
        ScriptResult result;
        try
        {
            result = Run(0);
            DropValue();
        }
        finally
        {
            functions = Registrations.End();
            CallPart("end_load");
        }

        return result;
    }

    /// <summary>
    /// Writes the last script's result as a reply and removes it from the Lua stack. Returns true if the result is the error of a command that the script
    /// called, which the error statistics already include. Only such an error gets <paramref name="kindOfFailedCall"/>.
    /// </summary>
    public bool WriteValue(ReplyWriter reply, int scriptRespVersion, ErrorKind kindOfFailedCall = ErrorKind.None)
    {
        int errorsBefore = reply.ErrorCount;
        bool isCounted = Type(_state, -1) == LuaType.Table && IsCountedError();
        new LuaToRespConverter(_state, reply, scriptRespVersion, isCounted ? kindOfFailedCall : ErrorKind.None).Write();
        Debug.Assert(GetTop(_state) == 0, "Something was left on Lua's stack.");
        return isCounted && reply.ErrorCount > errorsBefore;
    }

    /// <summary>Does what <c>math.randomseed</c> does.</summary>
    public void SeedRandom(uint seed) => Random.Seed(seed);

    /// <summary>Discards the result that the last script left on the Lua stack.</summary>
    public void DropValue() => SetTop(_state, 0);

    /// <summary>Runs Lua's garbage collector, which frees the objects that no script can reach any more.</summary>
    public void CollectGarbage() => Collect(_state, CollectorFull);

    /// <summary>Returns the runtime that owns the Lua state <paramref name="state"/>, which may be a coroutine's state.</summary>
    internal static LuaRuntime Of(nint state) => GCHandle<LuaRuntime>.FromIntPtr(ExtraSpace(state)).Target;

    /// <summary>In a scout's state: returns the reference of a function that runs a script or a function up to its next call.</summary>
    internal int MakeSuspendable(int reference)
    {
        RawGetIndex(_state, RegistryIndex, _parts["suspendable"]);
        RawGetIndex(_state, RegistryIndex, reference);
        return ProtectedCall(_state, 1, 1, 0) == 0
            ? Reference(_state, RegistryIndex)
            : throw new InvalidOperationException(Encoding.Latin1.GetString(ToBytes(_state, -1)));
    }

    /// <summary>Removes the last script's result from the Lua stack, and returns whether it counts as true.</summary>
    internal bool TakeBoolean()
    {
        bool isTrue = ToBoolean(_state, -1) != 0;
        DropValue();
        return isTrue;
    }

    /// <summary>Compiles a chunk and pushes the function, or returns why it cannot.</summary>
    internal unsafe string? PushCompiled(nint state, ReadOnlyMemory<byte> source, ReadOnlySpan<byte> chunkName)
    {
        byte[] text;
        try
        {
            text = Lua51To54Translator.Translate(source);
        }
        catch (LuaSyntaxException e)
        {
            return $"{LuaChunkNameFormatter.Shown(chunkName)}:{e.Line}: {e.Message}";
        }

        byte[] name = [.. chunkName, 0];
        int status;
        fixed (byte* first = text, firstOfName = name, mode = "t\0"u8)
        {
            status = LoadBuffer(state, first, (nuint)text.Length, firstOfName, mode);
        }

        if (status == 0)
        {
            CheckStack(state, LuaHelpers.Parts.Length);
            foreach (string part in LuaHelpers.Parts)
            {
                RawGetIndex(state, RegistryIndex, _parts[part]);
            }

            status = ProtectedCall(state, LuaHelpers.Parts.Length, 1, 0);
        }

        if (status == 0)
        {
            return null;
        }

        string message = Encoding.Latin1.GetString(ToBytes(state, -1));
        Pop(state, 1);
        return message;
    }

    /// <summary>Asks the server whether the running script may go on. If not, kills it and returns false.</summary>
    internal bool Tick(nint state)
    {
        if ((KillReason ?? _host.Tick()) is not { } reason)
        {
            return true;
        }

        Kill(state, reason);
        return false;
    }

    /// <summary>Makes the running script end with an error that it cannot catch.</summary>
    internal void Kill(nint state, string reason)
    {
        KillReason = reason;
        SetHook(_state, RaiseFunction, HookCount | HookLine, 1);
        SetHook(state, RaiseFunction, HookCount | HookLine, 1);
    }

    internal void Fail(nint state, Exception failure)
    {
        Failure ??= failure;
        Kill(state, "ERR The server failed while it ran a command of the script");
    }

    private void Begin(int reference)
    {
        Debug.Assert(GetTop(_state) == 0, "A script begins while another one runs.");
        KillReason = null;
        Failure = null;

        // No check for stack space is needed, because an empty Lua stack has room for 20 values.
        RawGetIndex(_state, RegistryIndex, _handler);
        RawGetIndex(_state, RegistryIndex, reference);
    }

    /// <summary>The random number generator for scripts.</summary>
    internal DeterministicRandom Random { get; } = new();

    private void PushTable(in RequestArguments arguments, int first, int count)
    {
        CreateTable(_state, count, 0);
        for (int i = 0; i < count; i++)
        {
            PushBytes(_state, arguments[first + i]);
            SetReservedIndex(_state, -2, i + 1);
        }
    }

    private ScriptResult Run(int argumentCount)
    {
        _allocator.IsLimited = true;
        int status = ProtectedCall(_state, argumentCount, 1, 1);
        _allocator.IsLimited = false;
        SetHook(_state, 0, 0, 0);

        // The error handler must be at the bottom of the stack.
        Rotate(_state, 1, -1);
        Pop(_state, 1);
        if (Failure is { } failure)
        {
            DropValue();
            throw new InvalidOperationException("A command that a script called failed.", failure);
        }

        if (status == 0)
        {
            return default;
        }

        ScriptResult result = ErrorOnTop(status);
        DropValue();
        if (KillReason is not null || status == StatusMemoryError || UsedMemory > MemoryLimit / 2)
        {
            CollectGarbage();
        }

        return result;
    }

    private ScriptResult ErrorOnTop(int status)
    {
        if (KillReason is { } reason && Type(_state, -1) != LuaType.Table)
        {
            return new ScriptResult { Error = reason };
        }

        if (Type(_state, -1) != LuaType.Table)
        {
            string text = Type(_state, -1) == LuaType.String ? Encoding.Latin1.GetString(ToBytes(_state, -1)) : "execution failure";
            return new ScriptResult { Error = status == StatusMemoryError ? "ERR " + text : text };
        }

        bool hasText = Field("err") is LuaType.String;
        string error = hasText ? Encoding.Latin1.GetString(ToBytes(_state, -1)) : "ERR unknown error";
        Pop(_state, 1);
        string? source = Field("source") is LuaType.String ? Encoding.Latin1.GetString(ToBytes(_state, -1)) : null;
        Pop(_state, 1);
        long line = Field("line") is LuaType.Number ? ToInteger(_state, -1) : 0;
        Pop(_state, 1);
        return new ScriptResult { Error = error, Source = source, Line = line, IsCounted = IsCountedError() };
    }

    /// <summary>
    /// Whether the table on top of the Lua stack is the error of a command that the script called, which the error statistics already include.
    /// </summary>
    private bool IsCountedError()
    {
        PushBytes(_state, "ignore_error_stats_update"u8);
        bool isCounted = RawGet(_state, -2) is LuaType.Boolean && ToBoolean(_state, -1) != 0;
        Pop(_state, 1);
        return isCounted;
    }

    private LuaType Field(string name)
    {
        PushBytes(_state, Encoding.ASCII.GetBytes(name));
        return RawGet(_state, -2);
    }

    private void CallPart(string name)
    {
        RawGetIndex(_state, RegistryIndex, _parts[name]);
        if (ProtectedCall(_state, 0, 0, 0) != 0)
        {
            throw new InvalidOperationException(Encoding.Latin1.GetString(ToBytes(_state, -1)));
        }
    }

    /// <summary>
    /// Opens Lua's libraries, runs the setup script (the prelude) that builds the sandbox, and makes the sandbox the environment of all code compiled later.
    /// </summary>
    private void RunPrelude(string version, int versionNumber)
    {
        OpenLibrary(_state, "_G\0"u8, "luaopen_base");
        OpenLibrary(_state, "table\0"u8, "luaopen_table");
        OpenLibrary(_state, "string\0"u8, "luaopen_string");
        OpenLibrary(_state, "math\0"u8, "luaopen_math");
        OpenLibrary(_state, "debug\0"u8, "luaopen_debug");
        OpenLibrary(_state, "coroutine\0"u8, "luaopen_coroutine");

        LuaRegistry.StoreReplyFields(_state);
        CreateTable(_state, 0, 16);
        SetField("version", () => PushBytes(_state, Encoding.ASCII.GetBytes(version)));
        SetField("version_number", () => PushNumber(_state, versionNumber));
        SetField("host", () => LuaHostCallbacks.Push(_state));
        foreach (string file in PreludeFiles)
        {
            RunPreludeFile(file);
        }

        if (_host is LuaScout)
        {
            RunPreludeFile("scout.lua");
            Field("suspendable");
            _parts["suspendable"] = Reference(_state, RegistryIndex);
        }

        RunPreludeFile("redis.lua");
        foreach (string part in (string[])[.. LuaHelpers.Parts, "handler", "begin_load", "end_load"])
        {
            Field(part);
            _parts[part] = Reference(_state, RegistryIndex);
        }

        foreach ((string part, RegistrySlot slot) in PartsOfHostFunctions)
        {
            Field(part);
            LuaRegistry.Store(_state, slot);
        }

        PushBytes(_state, "_LOADED"u8);
        PushBytes(_state, "names"u8);
        RawGet(_state, -3);
        RawSet(_state, RegistryIndex);
        _handler = _parts["handler"];
        _globals = _parts["globals"];
        Field("front");
        RawSetIndex(_state, RegistryIndex, RegistryGlobals);
        SetTop(_state, 0);
        CollectGarbage();

        // Lua's generational collector fits well: a script's objects are dead when the next script starts, and the sandbox's own objects live as long as the
        // Lua state.
        Collect(_state, CollectorGenerational);
    }

    /// <summary>
    /// Creates a script's global variable, with the placeholder value false, in the table on top of the Lua stack. Returns a Lua registry reference to the
    /// variable's name.
    /// </summary>
    private int ReserveGlobal(ReadOnlySpan<byte> name)
    {
        PushBytes(_state, name);
        PushValue(_state, -1);
        PushBoolean(_state, 0);
        RawSet(_state, -4);
        return Reference(_state, RegistryIndex);
    }

    private void SetField(string name, Action push)
    {
        PushBytes(_state, Encoding.ASCII.GetBytes(name));
        push();
        RawSet(_state, -3);
    }

    private unsafe void RunPreludeFile(string file)
    {
        using Stream stream = typeof(LuaRuntime).Assembly.GetManifestResourceStream(file)
            ?? throw new InvalidOperationException($"{file} is not part of the assembly.");
        byte[] text = new byte[stream.Length];
        stream.ReadExactly(text);
        int status;
        fixed (byte* first = text, name = "=[redis]\0"u8, mode = "t\0"u8)
        {
            status = LoadBuffer(_state, first, (nuint)text.Length, name, mode);
        }

        if (status == 0)
        {
            PushValue(_state, 1);
            status = ProtectedCall(_state, 1, 0, 0);
        }

        if (status != 0)
        {
            throw new InvalidOperationException($"{file}: {Encoding.Latin1.GetString(ToBytes(_state, -1))}");
        }
    }
}
