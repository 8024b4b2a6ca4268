using AkkaKv.Engine.Sessions;

namespace AkkaKv.Engine.Execution;

/// <summary>
/// Defines how a command that is blocked on keys (BLPOP, BZPOPMIN, XREAD) resumes. A command that finds no data passes an instance of this class to
/// <c>TryWaitForKeys</c>. The instance may be shared, or may hold per-request state such as a stream's last id.
/// </summary>
/// <remarks>
/// Every method gets the blocked session's context: the request in <see cref="CommandContext.Args"/>, the command table entry, the reply writer and the
/// database. Changes are propagated only through <see cref="CommandContext.PropagateInstead(int)"/>, after the command that made the key ready.
/// </remarks>
public abstract class BlockingCommandHandler : KeyWaitCondition
{
    /// <summary>
    /// Called when a <paramref name="key"/> on which the client is blocked holds a value of <see cref="Type"/>. Either replies using only this key, as Redis
    /// 7.0 does, and returns true; or writes nothing and returns false to keep the client blocked.
    /// </summary>
    public abstract bool Serve(CommandContext context, ReadOnlySpan<byte> key);

    /// <summary>
    /// Called when a <paramref name="key"/> on which the client is blocked was removed or now holds another type, or, for XREADGROUP, has lost the consumer
    /// group. Returns true if it wrote a reply that unblocks the client.
    /// </summary>
    public virtual bool OnKeyLost(CommandContext context, ReadOnlySpan<byte> key) => false;
}
