using System.Globalization;
using AkkaKv.Commands.Parameters;
using AkkaKv.Node.LifeCycle;
using AkkaKv.Node.ReplicaLinks;
using AkkaKv.Node.Saving;
using AkkaKv.Node.Saving.Aof;
using AkkaKv.Settings;

namespace AkkaKv.Node.DataNode;

/// <summary>Applies the settings whose effects lie outside of the engine, at the start and after CONFIG SET.</summary>
internal sealed class SettingChanges(
    DataNodeContext context, KeyspaceTurn turn, TlsParameters tls, ReplicationController replication, NodePersistence persistence, NodeAof aof, StatusReports status)
{
    private ConfigurationRewrite? _rewrite;

    private ServerSettings InForce => turn.Engine.Settings;

    /// <summary>Applies the parameters that the node was started with. CONFIG REWRITE keeps what changes after that.</summary>
    public void Start()
    {
        foreach (var (name, value) in context.Settings.Parameters)
            Apply(name, value);
        _rewrite = new ConfigurationRewrite(context.Machine.Disk, context.Settings, turn.Engine);
    }

    /// <summary>CONFIG SET has changed a parameter. Returns why that cannot be, or null.</summary>
    public string? Change(string name, string value) =>
        name == "maxclients" ? OpenFileLimit.Refuse(context.Machine.Process, int.Parse(value, CultureInfo.InvariantCulture)) : Apply(name, value);

    /// <summary>One CONFIG SET has changed all of its parameters. Returns why they cannot hold together, or null.</summary>
    public string? EndChanges() => tls.Apply(InForce.Held);

    /// <summary>CONFIG REWRITE. Returns an error's text, or null.</summary>
    public string? Rewrite() => _rewrite?.Rewrite();

    /// <summary>Starts the cron at the rate that <c>hz</c> gives.</summary>
    public void StartCron() => context.Shell.SetCronInterval(TimeSpan.FromSeconds(1.0 / InForce.Hz));

    private string? Apply(string name, string value)
    {
        if (tls.Touch(name))
            return null;
        switch (name)
        {
            case "client-output-buffer-limit":
                turn.Limits.Read(InForce);
                turn.Lagging.AddAll(turn);
                replication.ApplyOutputLimit(ClientOutputLimits.Of(InForce, "slave"));
                return null;
            case "cluster-node-timeout" when context.Settings.HasShards:
                status.NodeTimeoutMs = long.Parse(value, CultureInfo.InvariantCulture);
                return null;
            case "hz":
                StartCron();
                return null;
            case "loglevel":
                context.Shell.SetLogLevel(value switch { "debug" or "verbose" => LogThreshold.Debug, "notice" => LogThreshold.Info, _ => LogThreshold.Warning });
                return null;
            default:
                return aof.TryApply(name, value, out var error) ? error : persistence.ApplySetting(name, value) ?? replication.ApplySetting(name, value);
        }
    }
}
