namespace AkkaKv.Router.Masters;

/// <summary>
/// Retries authentication at a master that has rejected the router's secret, because either side may have reloaded it. No client depends on this connection.
/// </summary>
internal sealed class AuthenticationRetryConnection(RoutedShard shard, MasterAddress address) : MasterConnection(shard, address)
{
    public override long Id { get; } = shard.Loop.Host.NextClientId();

    protected override bool NeedsSocket => true;

    protected override bool OffersProof => true;

    protected override void SendSetup()
    {
    }

    protected override void OnReady()
    {
        Close();
        if (IsTrusted)
        {
            Shard.OnProofAccepted();
        }
    }

    protected override void OnEnded()
    {
    }
}
