using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Text;
using AkkaKv.Scripting.Libraries;
using AkkaKv.Scripting.Native;
using static AkkaKv.Scripting.Native.LuaNative;

namespace AkkaKv.Scripting.Runtime;

/// <summary>Makes managed methods callable from Lua. Lua's memory limit is off while they run, and no exception or longjmp crosses the boundary.</summary>
/// <remarks>
/// A method cannot call lua_error, whose longjmp would skip managed frames. It marks a stack slot as to-be-closed instead. Lua closes that slot after the
/// method has returned, and the slot's metamethod raises the error. So a successful call needs no wrapper in Lua, which would cost more than most functions.
/// </remarks>
internal static unsafe class HostFunction
{
    /// <summary>Adds a function to the table on top of the stack. It returns its number of results, or throws <see cref="LuaErrorException"/>.</summary>
    public static void Add(nint state, string name, delegate*<LuaRuntime, nint, int> body)
    {
        PushBytes(state, Encoding.ASCII.GetBytes(name));
        PushLightUserData(state, (nint)body);
        PushFunction(state, (nint)(delegate* unmanaged[Cdecl]<nint, int>)&Enter, 1);
        RawSet(state, -3);
    }

    /// <summary>Raises the value on top of the stack once the running function has returned. The function must return this method's result at once.</summary>
    public static int Raise(nint state, bool hasPosition = false)
    {
        LuaRegistry.Push(state, RegistrySlot.Handover);
        Rotate(state, -2, 1);
        RawSetIndex(state, -2, (long)HandoverSlot.Error);
        PushBoolean(state, hasPosition ? 1 : 0);
        RawSetIndex(state, -2, (long)HandoverSlot.HasPosition);
        CloseOnReturn(state, -1);
        return 0;
    }

    // Optimize this method up front: the JIT never recompiles a method that native code calls.
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static int Enter(nint state)
    {
        var body = (delegate*<LuaRuntime, nint, int>)ToUserData(state, FirstUpvalueIndex);
        LuaRuntime runtime = LuaRuntime.Of(state);
        LuaAllocator allocator = runtime.Allocator;
        bool wasLimited = allocator.IsLimited;
        allocator.IsLimited = false;
        int count;
        try
        {
            count = body(runtime, state);
        }
        catch (Exception e)
        {
            count = Report(runtime, state, e);
        }

        allocator.IsLimited = wasLimited;
        return count;
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static int Report(LuaRuntime runtime, nint state, Exception exception)
    {
        SetTop(state, 0);
        if (exception is not LuaErrorException error)
        {
            runtime.Fail(state, exception);
            return 0;
        }

        PushBytes(state, Encoding.Latin1.GetBytes(error.Message));
        return Raise(state, error.HasPosition);
    }
}
