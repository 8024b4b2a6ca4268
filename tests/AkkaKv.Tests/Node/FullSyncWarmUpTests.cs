using Akka.Actor;
using AkkaKv.Actors.ReplicaLinks;

namespace AkkaKv.Tests.Node;

public sealed class FullSyncWarmUpTests
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(30);

    [Fact]
    public async Task The_warm_up_with_a_dummy_replica_ends_by_itself_and_leaves_no_files()
    {
        using var system = ActorSystem.Create("rehearsal");
        var directory = Directory.CreateTempSubdirectory("akkakv-test-");
        try
        {
            var rehearsal = system.ActorOf(FullSyncWarmUp.Props(directory.FullName), "rehearsal");

            // The warm-up actor ignores the stop message, so this call only waits for the actor to stop by itself.
            Assert.True(await rehearsal.GracefulStop(Limit, "nothing"));
            Assert.Empty(directory.EnumerateFileSystemInfos());
        }
        finally
        {
            directory.Delete(recursive: true);
            await system.Terminate();
        }
    }
}
