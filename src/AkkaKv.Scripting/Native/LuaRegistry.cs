using static AkkaKv.Scripting.Native.LuaNative;

namespace AkkaKv.Scripting.Native;

/// <summary>Values that host functions find in Lua's registry. Their keys are negative, because references to scripts take the positive ones.</summary>
internal static class LuaRegistry
{
    public static void Push(nint state, RegistrySlot slot) => RawGetIndex(state, RegistryIndex, -(long)slot);

    /// <summary>Pops a value and stores it.</summary>
    public static void Store(nint state, RegistrySlot slot) => RawSetIndex(state, RegistryIndex, -(long)slot);

    /// <summary>Stores the names of the fields that select a reply's type. Pushing a stored name needs no hashing and no allocation.</summary>
    public static void StoreReplyFields(nint state)
    {
        Store(state, RegistrySlot.Err, "err"u8);
        Store(state, RegistrySlot.Ok, "ok"u8);
        Store(state, RegistrySlot.Double, "double"u8);
        Store(state, RegistrySlot.Map, "map"u8);
        Store(state, RegistrySlot.Set, "set"u8);
        Store(state, RegistrySlot.BigNumber, "big_number"u8);
        Store(state, RegistrySlot.VerbatimString, "verbatim_string"u8);
        Store(state, RegistrySlot.Format, "format"u8);
    }

    private static void Store(nint state, RegistrySlot slot, ReadOnlySpan<byte> text)
    {
        PushBytes(state, text);
        Store(state, slot);
    }
}

/// <summary>The values in <see cref="LuaRegistry"/>.</summary>
internal enum RegistrySlot
{
    /// <summary>The table in which a host function leaves values for the prelude; see <see cref="HandoverSlot"/>.</summary>
    Handover = 1,

    /// <summary>The table whose keys are the read-only tables.</summary>
    ReadOnlyTables,

    // Lua 5.4's own functions.
    NativeFind,
    NativeMatch,
    NativeFormat,
    NativeMax,
    NativeMin,

    /// <summary>The prelude's <c>table.concat</c> that calls <c>__index</c>.</summary>
    ConcatThroughIndex,

    // The names of the fields of replies.
    Err,
    Ok,
    Double,
    Map,
    Set,
    BigNumber,
    VerbatimString,
    Format,
}

/// <summary>The indexes of the table <see cref="RegistrySlot.Handover"/>, which errors.lua and operators.lua read.</summary>
internal enum HandoverSlot
{
    Error = 1,
    HasPosition,
    Operands,
}
