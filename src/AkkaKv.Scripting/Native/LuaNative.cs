using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace AkkaKv.Scripting.Native;

/// <summary>
/// The functions of Lua 5.4's C API that we use, from the library in the KeraLua package. KeraLua's own wrapper allocates strings and delegates where bytes and
/// function pointers suffice.
/// </summary>
/// <remarks>
/// Lua raises errors by longjmp, which must never cross a managed frame. So managed code called by Lua uses only functions that cannot raise: raw access, no
/// metamethods, no conversions, and no memory limit (<see cref="LuaAllocator"/>). Its errors are raised after it has returned. Functions that
/// neither allocate nor call back skip the GC transition.
/// </remarks>
internal static unsafe partial class LuaNative
{
    public const int RegistryIndex = -1_000_000 - 1000;
    public const int FirstUpvalueIndex = RegistryIndex - 1;
    public const int RegistryGlobals = 2;

    /// <summary>The number of free stack slots that Lua gives a C function.</summary>
    public const int FreeSlotsOfFunction = 20;

    public const int AllResults = -1;
    public const int StatusMemoryError = 4;

    public const int HookCount = 8;
    public const int HookLine = 4;

    public const int CollectorFull = 2;
    public const int CollectorGenerational = 10;

    private const string Library = NativeLuaLoader.Name;

    /// <summary>The address of lua_error, which raises the value on top of the stack. It can serve as a C function or a hook.</summary>
    public static readonly nint RaiseFunction = NativeLibrary.GetExport(NativeLuaLoader.Handle, "lua_error");

    [LibraryImport(Library, EntryPoint = "lua_newstate")]
    public static partial nint NewState(
        delegate* unmanaged[Cdecl]<LuaAllocator.LuaHeapState*, void*, nuint, nuint, void*> allocator, LuaAllocator.LuaHeapState* userData);

    [LibraryImport(Library, EntryPoint = "lua_close")]
    public static partial void Close(nint state);

    [LibraryImport(Library, EntryPoint = "luaL_requiref")]
    public static partial void Require(nint state, byte* name, nint open, int global);

    [LibraryImport(Library, EntryPoint = "luaL_loadbufferx")]
    public static partial int LoadBuffer(nint state, byte* text, nuint length, byte* name, byte* mode);

    [LibraryImport(Library, EntryPoint = "lua_pcallk")]
    private static partial int ProtectedCall(nint state, int arguments, int results, int handler, nint context, nint continuation);

    public static int ProtectedCall(nint state, int arguments, int results, int handler) => ProtectedCall(state, arguments, results, handler, 0, 0);

    [LibraryImport(Library, EntryPoint = "lua_sethook")]
    [SuppressGCTransition]
    public static partial void SetHook(nint state, nint hook, int mask, int count);

    /// <summary>
    /// Calls <c>lua_gc</c> with 0 for its two optional arguments. It is variadic, and Apple's arm64 reads such arguments from the stack, so zeros fill the
    /// remaining six registers and two stack slots.
    /// </summary>
    public static int Collect(nint state, int what) => CollectWithArguments(state, what, 0, 0, 0, 0, 0, 0, 0, 0);

    [LibraryImport(Library, EntryPoint = "lua_gc")]
    private static partial int CollectWithArguments(nint state, int what, nint a, nint b, nint c, nint d, nint e, nint f, nint first, nint second);

    [LibraryImport(Library, EntryPoint = "lua_checkstack")]
    public static partial int CheckStack(nint state, int count);

    /// <summary>Makes room for the results of a function that has pushed nothing yet.</summary>
    public static bool HasRoomFor(nint state, int count) => count <= FreeSlotsOfFunction || GrowStack(state, count);

    /// <summary>Not inlined, because the call into Lua would cost every caller a transition frame.</summary>
    [MethodImpl(MethodImplOptions.NoInlining)]
    private static bool GrowStack(nint state, int count) => CheckStack(state, count) != 0;

    [LibraryImport(Library, EntryPoint = "lua_toclose")]
    public static partial void CloseOnReturn(nint state, int index);

    [LibraryImport(Library, EntryPoint = "lua_copy")]
    [SuppressGCTransition]
    public static partial void Copy(nint state, int from, int to);

    [LibraryImport(Library, EntryPoint = "lua_gettop")]
    [SuppressGCTransition]
    public static partial int GetTop(nint state);

    [LibraryImport(Library, EntryPoint = "lua_settop")]
    [SuppressGCTransition]
    public static partial void SetTop(nint state, int index);

    public static void Pop(nint state, int count) => SetTop(state, -count - 1);

    [LibraryImport(Library, EntryPoint = "lua_pushvalue")]
    [SuppressGCTransition]
    public static partial void PushValue(nint state, int index);

    [LibraryImport(Library, EntryPoint = "lua_rotate")]
    [SuppressGCTransition]
    public static partial void Rotate(nint state, int index, int count);

    [LibraryImport(Library, EntryPoint = "lua_type")]
    [SuppressGCTransition]
    public static partial LuaType Type(nint state, int index);

    [LibraryImport(Library, EntryPoint = "lua_toboolean")]
    [SuppressGCTransition]
    public static partial int ToBoolean(nint state, int index);

    [LibraryImport(Library, EntryPoint = "lua_tonumberx")]
    [SuppressGCTransition]
    private static partial double ToNumber(nint state, int index, int* isNumber);

    /// <summary>The value of a number, or of a string that reads as one; 0 for everything else.</summary>
    public static double ToNumber(nint state, int index) => ToNumber(state, index, null);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static bool TryToNumber(nint state, int index, out double value)
    {
        int isNumber;
        value = ToNumber(state, index, &isNumber);
        return isNumber != 0;
    }

    [LibraryImport(Library, EntryPoint = "lua_tointegerx")]
    [SuppressGCTransition]
    private static partial long ToInteger(nint state, int index, int* isInteger);

    public static long ToInteger(nint state, int index) => ToInteger(state, index, null);

    [LibraryImport(Library, EntryPoint = "lua_tolstring")]
    private static partial byte* ToString(nint state, int index, nuint* length);

    /// <summary>The bytes of a string. A number would be converted to a string in place, so check the type first.</summary>
    public static ReadOnlySpan<byte> ToBytes(nint state, int index)
    {
        nuint length;
        byte* bytes = ToString(state, index, &length);
        return new ReadOnlySpan<byte>(bytes, checked((int)length));
    }

    [LibraryImport(Library, EntryPoint = "lua_tolstring")]
    [SuppressGCTransition]
    private static partial byte* ReadString(nint state, int index, nuint* length);

    /// <summary>
    /// Gets the bytes of a Lua value like <see cref="ToBytes"/>. Use it only if the value is known to be a string, so that Lua allocates nothing.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static ReadOnlySpan<byte> BytesOfString(nint state, int index)
    {
        nuint length;
        byte* bytes = ReadString(state, index, &length);
        return new ReadOnlySpan<byte>(bytes, checked((int)length));
    }

    [LibraryImport(Library, EntryPoint = "lua_touserdata")]
    [SuppressGCTransition]
    public static partial nint ToUserData(nint state, int index);

    [LibraryImport(Library, EntryPoint = "lua_rawlen")]
    [SuppressGCTransition]
    public static partial ulong RawLength(nint state, int index);

    [LibraryImport(Library, EntryPoint = "lua_pushnil")]
    [SuppressGCTransition]
    public static partial void PushNil(nint state);

    [LibraryImport(Library, EntryPoint = "lua_pushboolean")]
    [SuppressGCTransition]
    public static partial void PushBoolean(nint state, int value);

    [LibraryImport(Library, EntryPoint = "lua_pushnumber")]
    [SuppressGCTransition]
    public static partial void PushNumber(nint state, double value);

    [LibraryImport(Library, EntryPoint = "lua_pushinteger")]
    [SuppressGCTransition]
    public static partial void PushInteger(nint state, long value);

    [LibraryImport(Library, EntryPoint = "lua_pushlightuserdata")]
    [SuppressGCTransition]
    public static partial void PushLightUserData(nint state, nint value);

    [LibraryImport(Library, EntryPoint = "lua_pushlstring")]
    public static partial byte* PushString(nint state, byte* bytes, nuint length);

    public static void PushBytes(nint state, ReadOnlySpan<byte> bytes)
    {
        fixed (byte* first = bytes)
        {
            PushString(state, first, (nuint)bytes.Length);
        }
    }

    [LibraryImport(Library, EntryPoint = "lua_pushcclosure")]
    public static partial void PushFunction(nint state, nint function, int upvalues);

    [LibraryImport(Library, EntryPoint = "lua_createtable")]
    public static partial void CreateTable(nint state, int arraySize, int recordSize);

    [LibraryImport(Library, EntryPoint = "lua_rawgeti")]
    [SuppressGCTransition]
    public static partial LuaType RawGetIndex(nint state, int table, long index);

    [LibraryImport(Library, EntryPoint = "lua_rawget")]
    [SuppressGCTransition]
    public static partial LuaType RawGet(nint state, int table);

    [LibraryImport(Library, EntryPoint = "lua_rawseti")]
    public static partial void RawSetIndex(nint state, int table, long index);

    [LibraryImport(Library, EntryPoint = "lua_rawset")]
    public static partial void RawSet(nint state, int table);

    /// <summary>
    /// Sets a Lua array element like <see cref="RawSetIndex"/>. Use it only if the table was created with room for that element, so that Lua allocates nothing.
    /// </summary>
    [LibraryImport(Library, EntryPoint = "lua_rawseti")]
    [SuppressGCTransition]
    public static partial void SetReservedIndex(nint state, int table, long index);

    /// <summary>
    /// Sets a table entry like <see cref="RawSet"/>. Use it only if the table already has the key or was created with room for it, so that Lua allocates
    /// nothing.
    /// </summary>
    [LibraryImport(Library, EntryPoint = "lua_rawset")]
    [SuppressGCTransition]
    public static partial void SetReserved(nint state, int table);

    /// <summary>Pushes the metatable of a value; returns 0 and pushes nothing if it has none.</summary>
    [LibraryImport(Library, EntryPoint = "lua_getmetatable")]
    [SuppressGCTransition]
    public static partial int GetMetatable(nint state, int index);

    /// <summary>Pops a table and makes it the metatable of a value.</summary>
    [LibraryImport(Library, EntryPoint = "lua_setmetatable")]
    public static partial int SetMetatable(nint state, int index);

    [LibraryImport(Library, EntryPoint = "lua_next")]
    [SuppressGCTransition]
    public static partial int Next(nint state, int table);

    [LibraryImport(Library, EntryPoint = "luaL_ref")]
    public static partial int Reference(nint state, int table);

    [LibraryImport(Library, EntryPoint = "luaL_unref")]
    public static partial void Unreference(nint state, int table, int reference);

    /// <summary>
    /// The pointer-sized area that Lua reserves for the host in front of each lua_State (lua_getextraspace). A new coroutine starts with a copy of the main
    /// state's area.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static ref nint ExtraSpace(nint state) => ref ((nint*)state)[-1];

    /// <summary>Opens one of Lua's own libraries as a global table.</summary>
    public static void OpenLibrary(nint state, ReadOnlySpan<byte> name, string opener)
    {
        nint open = NativeLibrary.GetExport(NativeLuaLoader.Handle, opener);
        fixed (byte* first = name)
        {
            Require(state, first, open, 1);
        }

        Pop(state, 1);
    }
}

/// <summary>The types of Lua values.</summary>
internal enum LuaType
{
    None = -1,
    Nil = 0,
    Boolean = 1,
    LightUserData = 2,
    Number = 3,
    String = 4,
    Table = 5,
    Function = 6,
    UserData = 7,
    Thread = 8,
}
