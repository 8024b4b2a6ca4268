using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Persistence;

/// <summary>BGSAVE CANCEL at a real node.</summary>
public sealed class CancelledSaveTests
{
    [Fact]
    public async Task A_scheduled_save_can_be_cancelled()
    {
        using var node = await DataNode.StartAsync("akkakv.persistence.save=");
        using Differential.RawConnection connection = new(node.Port);
        connection.Ask("MULTI");
        connection.Ask("BGSAVE");
        connection.Ask("BGSAVE", "CANCEL");

        Assert.Equal("Scheduled background saving cancelled", connection.Ask("EXEC")[1].Text);
        Assert.Equal("ERR Background saving is currently not in progress or scheduled", connection.Ask("BGSAVE", "CANCEL").Text);
    }
}
