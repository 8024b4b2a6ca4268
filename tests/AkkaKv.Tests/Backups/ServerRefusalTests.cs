using AkkaKv.Backup;
using AkkaKv.Backup.Servers;
using AkkaKv.Definitions;

namespace AkkaKv.Tests.Backups;

public sealed class ServerRefusalTests
{
    [Fact]
    public void A_change_on_which_the_sentinels_have_not_agreed_is_tried_again() =>
        Assert.True(new BackupException(ServerConnection.KindOf(CommonErrorReplies.CatalogNotAgreed), "refused").IsTransient);
}
