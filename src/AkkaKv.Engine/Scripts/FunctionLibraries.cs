using System.Text;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine.Storage;
using AkkaKv.Scripting.Native;
using AkkaKv.Scripting.Runtime;

namespace AkkaKv.Engine.Scripts;

/// <summary>A library of Lua functions, loaded with FUNCTION LOAD.</summary>
/// <param name="Name">The function library's name.</param>
/// <param name="Code">The library's source, including the header line.</param>
/// <param name="Functions">The functions that the library registers.</param>
internal sealed record FunctionLibrary(string Name, byte[] Code, IReadOnlyList<RegisteredFunction> Functions);

/// <summary>The function libraries of FUNCTION LOAD. They share one Lua state, separate from EVAL's and created on first use.</summary>
internal sealed class FunctionLibraries(ServerSettings settings, MaxMemoryAccounting memory, RunningScript runningScript)
{
    /// <summary>The estimated overhead of a library or function, excluding its source.</summary>
    private const int EntryBytes = 200;

    private readonly SortedDictionary<string, FunctionLibrary> _libraries = new(StringComparer.Ordinal);
    private readonly Dictionary<string, RegisteredFunction> _functions = new(StringComparer.OrdinalIgnoreCase);
    private LuaRuntime? _lua;

    /// <summary>All libraries, by name.</summary>
    public IReadOnlyCollection<FunctionLibrary> All => _libraries.Values;

    /// <summary>The number of functions in all libraries.</summary>
    public int FunctionCount => _functions.Count;

    /// <summary>The memory of the function libraries' source code and entries, in bytes.</summary>
    public long Bytes { get => memory.FunctionBytes; private set => memory.FunctionBytes = value; }

    /// <summary>A number that changes whenever a library does.</summary>
    public long Version { get; private set; }

    /// <summary>The memory of the Lua state, in bytes.</summary>
    public long LuaMemory => _lua?.UsedMemory ?? 0;

    /// <summary>The Lua state in which the functions run.</summary>
    public LuaRuntime Lua
    {
        get
        {
            _lua ??= LuaRuntimeFactory.NewRuntime(runningScript, settings.RedisVersion);
            _lua.MemoryLimit = settings.MemoryBudget.LimitScript(_lua.UsedMemory, settings.ScriptMemoryLimit);
            return _lua;
        }
    }

    /// <summary>Finds a library function by name; null if there is none.</summary>
    public RegisteredFunction? Find(ReadOnlySpan<byte> name)
    {
        const int nameMax = 256;
        if (_functions.Count == 0 || name.Length > nameMax)
        {
            return name.Length > nameMax ? _functions.GetValueOrDefault(Encoding.Latin1.GetString(name)) : null;
        }

        Span<char> characters = stackalloc char[nameMax];
        int length = Encoding.Latin1.GetChars(name, characters);
        return _functions.GetAlternateLookup<ReadOnlySpan<char>>().TryGetValue(characters[..length], out RegisteredFunction? function) ? function : null;
    }

    /// <summary>Finds a library by name; null if there is none.</summary>
    public FunctionLibrary? FindLibrary(string name) => _libraries.GetValueOrDefault(name);

    /// <summary>The names of a library's functions.</summary>
    public static string[] FunctionNamesOf(FunctionLibrary library) => [.. library.Functions.Select(function => function.Name)];

    /// <summary>The name and the functions that a library would have, without loading it; null if it is invalid.</summary>
    public (string Name, string[] Functions)? Inspect(byte[] code)
    {
        if ((FunctionLibraryHeader.Read(code, out FunctionLibraryHeader header) ?? NativeLuaLoader.Problem) is not null
            || Compile(code, header, out FunctionLibrary? library) is not null)
        {
            return null;
        }

        Release(library!);
        return (header.Name, FunctionNamesOf(library!));
    }

    /// <summary>Loads a library and gives its name. Returns an error, or null.</summary>
    /// <param name="code">The library's source.</param>
    /// <param name="replace">Whether to replace an existing library of the same name.</param>
    /// <param name="name">The library's name.</param>
    public string? Load(byte[] code, bool replace, out string name)
    {
        string? error = FunctionLibraryHeader.Read(code, out FunctionLibraryHeader header) ?? NativeLuaLoader.Problem;
        name = header.Name;
        if (error is not null)
        {
            return error;
        }

        if (!replace && _libraries.ContainsKey(name))
        {
            return $"ERR Library '{name}' already exists";
        }

        error = Compile(code, header, out FunctionLibrary? library);
        if (error is not null)
        {
            return error;
        }

        FunctionLibrary? old = _libraries.GetValueOrDefault(name);
        foreach (RegisteredFunction function in library!.Functions)
        {
            if (_functions.ContainsKey(function.Name)
                && old?.Functions.Any(known => known.Name.Equals(function.Name, StringComparison.OrdinalIgnoreCase)) != true)
            {
                Release(library);
                return $"ERR Function {function.Name} already exists";
            }
        }

        if (old is not null)
        {
            Remove(old);
        }

        AddLibrary(library);
        return null;
    }

    /// <summary>Loads several libraries. Returns null, or the error in one of them, in which case nothing changes.</summary>
    /// <param name="codes">The libraries' source code.</param>
    /// <param name="keepsOthers">Whether existing libraries are kept.</param>
    /// <param name="replaces">Whether a library replaces an existing one of the same name.</param>
    /// <param name="name">The name of the library that failed.</param>
    public string? LoadAll(IReadOnlyList<byte[]> codes, bool keepsOthers, bool replaces, out string name)
    {
        byte[][] before = [.. All.Select(library => library.Code)];
        name = "";
        if (!keepsOthers)
        {
            Clear()?.Dispose();
        }

        foreach (byte[] code in codes)
        {
            if (Load(code, replaces, out name) is { } error)
            {
                LoadAll(before, keepsOthers: false, replaces: false, out _);
                return error;
            }
        }

        return null;
    }

    /// <summary>Removes a library; false if there is none of that name.</summary>
    public bool Delete(string name)
    {
        if (!_libraries.TryGetValue(name, out FunctionLibrary? library))
        {
            return false;
        }

        Remove(library);
        return true;
    }

    /// <inheritdoc cref="LuaRuntime.ReleaseWorkingMemory"/>
    public long ReleaseWorkingMemory() => _lua?.ReleaseWorkingMemory() ?? 0;

    /// <summary>Removes all libraries. Returns the Lua state for the caller to dispose; null if there was none.</summary>
    public IDisposable? Clear()
    {
        LuaRuntime? old = _lua;
        _lua = null;
        _libraries.Clear();
        _functions.Clear();
        Bytes = 0;
        Version++;
        return old;
    }

    private string? Compile(byte[] code, FunctionLibraryHeader header, out FunctionLibrary? library)
    {
        library = null;
        LuaRuntime lua = Lua;
        int reference = lua.Compile(code.AsMemory(header.Length), "@user_function", out string? reason);
        if (reason is not null)
        {
            return "ERR Error compiling function: " + reason;
        }

        runningScript.BeginLoad();
        ScriptResult result;
        IReadOnlyList<RegisteredFunction> functions;
        try
        {
            result = lua.LoadLibrary(reference, out functions);
        }
        finally
        {
            runningScript.End();
            lua.Release(reference);
        }

        library = new FunctionLibrary(header.Name, code, functions);
        if (result.Error is null && functions.Count > 0)
        {
            return null;
        }

        Release(library);
        return result.Error is null ? "ERR No functions registered" : "ERR Error registering functions: " + result.Error;
    }

    private void AddLibrary(FunctionLibrary library)
    {
        _libraries.Add(library.Name, library);
        Version++;
        Bytes += library.Code.Length + EntryBytes;
        foreach (RegisteredFunction function in library.Functions)
        {
            // FCALL ignores case. If two function names differ only in case, the one registered first wins, as in Redis.
            _functions.TryAdd(function.Name, function);
            Bytes += EntryBytes;
        }
    }

    private void Remove(FunctionLibrary library)
    {
        _libraries.Remove(library.Name);
        Version++;
        Bytes -= library.Code.Length + EntryBytes;
        foreach (RegisteredFunction function in library.Functions)
        {
            _functions.Remove(function.Name);
            Bytes -= EntryBytes;
        }

        Release(library);
    }

    private void Release(FunctionLibrary library)
    {
        foreach (RegisteredFunction function in library.Functions)
        {
            _lua?.Release(function.Reference);
        }
    }
}
