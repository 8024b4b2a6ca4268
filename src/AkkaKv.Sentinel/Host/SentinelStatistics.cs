using AkkaKv.Network;
using AkkaKv.Platform;
using AkkaKv.Sentinel.Requests;

namespace AkkaKv.Sentinel.Host;

/// <summary>Collects a sentinel's INFO figures.</summary>
internal sealed class SentinelStatistics(
    SentinelIdentityAndSettings profile, SentinelGlobalState directory, IScriptRunner scripts, SentinelPort port, TrafficCounters traffic,
    MachineServices machine)
{
    /// <summary>Collects the current values for the sentinel's INFO.</summary>
    public SentinelProcessStatistics Collect(SentinelClients clients)
    {
        var usage = machine.Process.MeasureUsage();
        return new SentinelProcessStatistics(
            port.RunId,
            machine.Process.Identity.Id,
            profile.Identity.Address.Port,
            (machine.Clock.SentinelMs() - port.StartedAtMs) / 1000,
            machine.Process.Identity.Executable,
            clients.Count,
            clients.ConnectionsReceived,
            clients.RequestsReceived,
            traffic.Received,
            traffic.Sent,
            clients.ListenerCount,
            usage.SystemTime.TotalSeconds,
            usage.UserTime.TotalSeconds,
            port.Events.TiltSeconds,
            directory.SimulatedFailures,
            scripts.RunningCount,
            scripts.Jobs.Count)
        {
            ProductVersion = Product.Version,
            ClusterId = profile.ClusterId,
            RedisVersion = profile.RedisVersion,
            Zone = profile.Zone,
        };
    }
}
