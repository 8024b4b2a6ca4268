using AkkaKv.Network.Tls;

namespace AkkaKv.Tests.Node;

public sealed class DecryptionGateTests
{
    [Fact]
    public void A_session_ends_only_between_reads_and_lets_no_read_in_afterwards()
    {
        var gate = new DecryptionGate();
        Assert.True(gate.TryEnter());
        Assert.False(gate.TryClose());

        gate.Leave();
        Assert.True(gate.TryClose());

        gate.Leave();
        Assert.False(gate.TryEnter());
    }
}
