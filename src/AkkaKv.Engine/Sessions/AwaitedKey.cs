namespace AkkaKv.Engine.Sessions;

/// <summary>A key that sessions are blocked on, with those sessions in arrival order.</summary>
internal sealed class AwaitedKey(int databaseIndex, byte[] key)
{
    public int DatabaseIndex { get; } = databaseIndex;

    public byte[] Key { get; } = key;

    public LinkedList<ClientSession> Queue { get; } = [];

    /// <summary>Whether the key is in the queue of keys whose blocked clients can now be served.</summary>
    public bool IsReady { get; set; }

    /// <summary>How many of the sessions must also be woken when the key is lost. Without them, a missing key concerns no session.</summary>
    public int LossWaiters { get; set; }
}
