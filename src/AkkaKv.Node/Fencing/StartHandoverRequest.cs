namespace AkkaKv.Node.Fencing;

/// <summary>Asks the lease's actor to find a successor for this master. It answers when there is one, or when none can be found.</summary>
internal sealed class StartHandoverRequest
{
    public static readonly StartHandoverRequest Instance = new();
}
