using AkkaKv.Keyspace;

namespace AkkaKv.Engine.Sessions;

/// <summary>What a blocked command waits for. The queues of blocked clients know only this part of the command's handler.</summary>
public abstract class KeyWaitCondition
{
    /// <summary>The type of value that the blocked command waits for.</summary>
    public abstract DataType Type { get; }

    /// <summary>Whether <c>OnKeyLost</c> is called when a key on which the client is blocked no longer holds the type that the command needs.</summary>
    public virtual bool WakesOnKeyLoss => false;

    /// <summary>Whether a value of <see cref="Type"/> has enough elements for the command. If not, the client stays blocked.</summary>
    public virtual bool IsEnough(Database database, KeyValueEntry entry) => true;
}
