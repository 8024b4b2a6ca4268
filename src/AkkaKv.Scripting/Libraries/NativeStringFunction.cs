using System.Runtime.CompilerServices;
using System.Text;
using AkkaKv.Scripting.Native;
using static AkkaKv.Scripting.Native.LuaNative;

namespace AkkaKv.Scripting.Libraries;

/// <summary>Calls a string function of Lua 5.4 or the prelude. The call is protected, so the longjmp of an error ends in native code.</summary>
internal static class NativeStringFunction
{
    /// <summary>Replaces the arguments on top of the stack by the function's results, and returns their number. The memory limit applies.</summary>
    public static int Call(nint state, LuaAllocator allocator, RegistrySlot function, int argumentCount)
    {
        int below = GetTop(state) - argumentCount;
        int status = Run(state, allocator, function, argumentCount);
        return status switch
        {
            0 => GetTop(state) - below,
            StatusMemoryError => throw LuaErrorException.OutOfMemory(),
            _ => throw new LuaErrorException(Encoding.Latin1.GetString(ToBytes(state, -1))),
        };
    }

    /// <summary>Like <see cref="Call"/>, but leaves an error on top of the stack. Returns Lua's status, which is 0 after a success.</summary>
    [MethodImpl(MethodImplOptions.NoInlining)]
    public static int Run(nint state, LuaAllocator allocator, RegistrySlot function, int argumentCount)
    {
        LuaRegistry.Push(state, function);
        Rotate(state, -argumentCount - 1, 1);
        allocator.IsLimited = true;
        int status = ProtectedCall(state, argumentCount, AllResults, 0);
        allocator.IsLimited = false;
        return status;
    }
}
