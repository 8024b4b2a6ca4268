namespace AkkaKv.DataNode.Fencing;

/// <summary>Asks the lease actor to find a successor for this master. The actor answers when a successor has taken over, or when none can be found.</summary>
internal sealed class StartHandoverRequest
{
    public static readonly StartHandoverRequest Instance = new();
}
