using AkkaKv.DataNode.ReplicaLinks;
using AkkaKv.DataNode.Saving;
using AkkaKv.DataNode.Saving.Aof;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Node.LifeCycle;
using AkkaKv.Settings;

namespace AkkaKv.DataNode;

/// <summary>Applies the settings whose effects lie outside of the engine, at the start and after CONFIG SET.</summary>
internal sealed class SettingChangeHandler(
    DataNodeContext context, NodePasswords passwords, KeyspaceWorkContext turn, TlsParameters tls, ReplicationController replication,
    NodePersistence persistence,
    NodeAof aof, StatusReporter status)
{
    private readonly SettingChangeHandlers _effects = new(turn.Engine.Settings);
    private readonly HashSet<ConfigParameter> _namedInLog = [];
    private ConfigurationRewrite? _rewrite;

    private ServerSettings InForce => turn.Engine.Settings;

    /// <summary>Applies the parameters that the node was started with. CONFIG REWRITE saves only later changes.</summary>
    public void Start()
    {
        var hasReplacedPasswords = passwords.Start();
        AddEffects();
        aof.AddEffects(_effects);
        persistence.AddEffects(_effects);
        replication.AddEffects(_effects);
        foreach (var (name, _) in context.Settings.Parameters)
        {
            _effects.Apply(ConfigTable.Find(name)!);
        }

        _rewrite = new ConfigurationRewrite(context.Machine.Disk, persistence.DiskQueue, context.Settings, turn.Engine, passwords.PrepareRecord);
        if (context.Settings.Cluster.Enabled)
        {
            _rewrite.RecordSaved();
        }

        if (hasReplacedPasswords)
        {
            passwords.SaveAgain();
        }
    }

    /// <summary>Applies a parameter that CONFIG SET has changed. Returns an error text, or null.</summary>
    public string? Change(ConfigParameter setting)
    {
        if (setting.Is(SettingTraits.NoEffect) && _namedInLog.Add(setting))
        {
            context.Log.Info("CONFIG SET {0} is accepted, but the parameter has no effect here", setting.Name);
        }

        tls.Touch(setting);
        return _effects.Apply(setting);
    }

    /// <summary>Called after one CONFIG SET has changed all its parameters. Returns an error text if the combination is invalid, or null.</summary>
    public string? EndChanges() => tls.Apply(InForce, turn.Engine.DiskRequests.Results);

    /// <summary>Implements CONFIG REWRITE. Returns an error text, or null.</summary>
    public string? Rewrite() => _rewrite?.Rewrite();

    /// <summary>Starts the cron at the rate that <c>hz</c> gives.</summary>
    public void StartCron() => context.Shell.SetCronInterval(TimeSpan.FromSeconds(1.0 / InForce.Hz));

    private void AddEffects()
    {
        _effects.OnOrRefuse(Setting.MaxClients, _ =>
        {
            var refusal = OpenFileLimit.Refuse(context.Machine.Process, InForce.MaxClients);
            InForce.ReservedConnections = refusal is null ? OpenFileLimit.FitReserve(context.Machine.Process, InForce.MaxClients) : InForce.ReservedConnections;
            return refusal;
        });
        _effects.On(Setting.Hz, _ => StartCron());
        _effects.On(Setting.LogLevel, level => context.Shell.SetLogLevel(level switch
        {
            "debug" or "verbose" => LogThreshold.Debug,
            "notice" => LogThreshold.Info,
            "nothing" => LogThreshold.Nothing,
            _ => LogThreshold.Warning,
        }));
        _effects.On(Setting.ClientOutputBufferLimit, _ =>
        {
            turn.Limits.Read(InForce);
            turn.Lagging.AddAll(turn);
            replication.ApplyOutputLimit(ClientOutputLimits.Of(InForce, "slave"));
        });
        if (context.Settings.HasShards)
        {
            _effects.On(Setting.ClusterNodeTimeoutMs, timeout => status.NodeTimeoutMs = timeout);
        }
    }
}
