using AkkaKv.Keyspace;

namespace AkkaKv.Commands.Execution;

/// <summary>
/// How a command blocked on keys (BLPOP, BZPOPMIN, XREAD) resumes. A handler that finds no data passes one to
/// <see cref="BlockingCommandExtensions.TryWaitForKeys"/>. It may be a shared instance, or hold per-request state such as a stream's last id.
/// </summary>
/// <remarks>
/// Every method gets the blocked session's context: the request in <see cref="CommandContext.Args"/>, the command table entry, the reply writer and the
/// database. Changes are propagated only through <see cref="CommandContext.PropagateInstead(int)"/>, after the command that made the key ready.
/// </remarks>
public abstract class BlockingCommandHandler
{
    /// <summary>The type of value that the blocked command waits for.</summary>
    public abstract DataType Type { get; }

    /// <summary>Whether <see cref="OnKeyLost"/> is called for keys that no longer hold the awaited type.</summary>
    public virtual bool WakesOnKeyLoss => false;

    /// <summary>
    /// Called when the awaited <paramref name="key"/> holds a value of <see cref="Type"/>. Either replies from this key alone, as Redis 7.0 does, and returns
    /// true; or writes nothing and returns false to keep waiting.
    /// </summary>
    public abstract bool Serve(CommandContext context, ReadOnlySpan<byte> key);

    /// <summary>
    /// Called when the awaited <paramref name="key"/> was removed or now holds another type (for XREADGROUP, its group is gone). Returns true if the wait was
    /// ended with a reply.
    /// </summary>
    public virtual bool OnKeyLost(CommandContext context, ReadOnlySpan<byte> key) => false;
}
