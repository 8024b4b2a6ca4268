using System.Reflection;
using System.Runtime.InteropServices;

namespace AkkaKv.Scripting.Native;

/// <summary>
/// Loads the native Lua 5.4 library. The bundled one needs glibc; without that, as on Alpine Linux, the system's library is used. Without either,
/// scripts are refused with <see cref="Problem"/> and everything else works.
/// </summary>
public static class NativeLuaLoader
{
    /// <summary>The name under which <see cref="LuaNative"/> imports the native Lua library.</summary>
    internal const string Name = "lua54";

    /// <summary>The environment variable that selects another library, for tests and for systems with a different path.</summary>
    private const string Variable = "DOTNET_AKKAKV_LUA";

    /// <summary>The system Lua library's file names on Alpine, Debian, Fedora and Arch.</summary>
    private static readonly string[] SystemLibraryNames = ["liblua-5.4.so.0", "liblua5.4.so.0", "liblua-5.4.so", "liblua.so.5.4"];

    private static readonly Lazy<nint> Loaded = new(Load);

    /// <summary>The reason why scripts cannot run on this system; null if they can.</summary>
    public static string? Problem => Loaded.Value != 0
        ? null
        : "ERR Scripts cannot run here, because no library of Lua 5.4 could be loaded; install the system's (lua5.4-libs on Alpine, liblua5.4-0 on Debian) and "
            + "restart the server";

    /// <summary>The handle of the native Lua library. Reading this property loads the library, so read it before any use of <see cref="LuaNative"/>.</summary>
    internal static nint Handle => Loaded.Value;

    /// <summary>
    /// The libraries to try, in order. musl loads the bundled one although it lacks these functions of glibc, and the process crashes when Lua first calls one.
    /// </summary>
    internal static string[] Candidates(bool isLinux, Func<string, bool> processHas) =>
        !isLinux || (processHas("__longjmp_chk") && processHas("__snprintf_chk")) ? [Name, .. SystemLibraryNames] : SystemLibraryNames;

    private static nint Load()
    {
        var assembly = typeof(NativeLuaLoader).Assembly;
        string[] names = Environment.GetEnvironmentVariable(Variable) is { Length: > 0 } given
            ? [given]
            : Candidates(OperatingSystem.IsLinux(), symbol => NativeLibrary.TryGetExport(NativeLibrary.GetMainProgramHandle(), symbol, out _));
        nint library = names.Select(name => TryLoad(name, assembly)).FirstOrDefault(handle => handle != 0);
        NativeLibrary.SetDllImportResolver(assembly, (name, _, _) => name == Name ? library : 0);
        return library;
    }

    private static nint TryLoad(string name, Assembly assembly) => NativeLibrary.TryLoad(name, assembly, null, out nint handle) ? handle : 0;
}
