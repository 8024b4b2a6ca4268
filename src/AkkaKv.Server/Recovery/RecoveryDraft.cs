using System.CommandLine;
using AkkaKv.Cluster.Machines;
using AkkaKv.Configuration;
using AkkaKv.Network;
using AkkaKv.Network.Tls;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Sentinel.Machines;
using AkkaKv.Server.Administration;
using AkkaKv.Server.Start;
using AkkaKv.Settings;

namespace AkkaKv.Server.Recovery;

/// <summary>The directory of a recovered cluster's founder, inside the one that it will replace. It has the old configuration, and new secrets.</summary>
internal sealed class RecoveryDraft(StartDirectory old) : IDisposable
{
    private NodeSettings? _settings;

    public StartDirectory Directory { get; } = new(old.Replacement.Draft);

    /// <summary>Sets the directory up, as the first start of a founder does.</summary>
    /// <exception cref="AdminException">An option or the configuration is wrong, or a port is not free.</exception>
    public void Write(ParseResult parsed, StartAddressOptions addresses, string[] sets, bool keepsPassword)
    {
        string advertise = addresses.ChooseAdvertise(parsed);
        Directory.Prepare(tokenFile: null);
        Directory.WriteDraft(advertise, zone: "", seed: advertise, JoinToken.Create(), StartDirectory.CreatePassword());
        if (keepsPassword)
        {
            Copy(File.Exists(old.Password) ? old.Password : throw new AdminException($"--keep-password: there is no file {old.Password}."));
        }

        string[] moved = [];
        if (!old.LacksConfiguration)
        {
            NodeSettings former = TakeOldConfiguration();
            advertise = addresses.ReadAdvertise(parsed) ?? ReadAddresses(former).Resolve(former.Cluster.ReachableHost);
            string listen = new ListenAddress(former.Cluster.Host).IsWildcard ? former.Cluster.Host : advertise;
            moved = advertise == former.Cluster.ReachableHost && !File.Exists(old.AddressConfiguration)
                ? []
                : [$"akkakv.name={StartDirectory.NameOf(advertise)}", .. StartAddressOptions.ToSets(listen, advertise)];
        }

        string[] options = [.. moved, .. addresses.ToSets(parsed, advertise), .. sets];
        LoadedConfiguration loaded = Directory.Load(options);
        NodeSettings settings = _settings = Require(loaded);
        Directory.AddToDraft([.. StartOptions.ToHocon(loaded, options)], "akkakv recover");
        StartChecks.CheckPorts(settings);
        MachineDirectory.Found(SystemDisk.Instance, settings, MachineServices.Real.Random);
        if (old.LacksConfiguration)
        {
            Directory.AddDefaults(loaded, ClusterDefaults.OfFounder(settings));
        }

        Directory.Commit();
    }

    /// <summary>Takes over the page and TLS for applications, which are off during the restore.</summary>
    public void CopyApplicationSettings()
    {
        if (old.LacksConfiguration)
        {
            return;
        }

        File.Delete(Directory.PageConfiguration);
        foreach (string file in ((string[])[old.PageConfiguration, old.TlsConfiguration]).Where(File.Exists))
        {
            Copy(file);
        }

        if (File.Exists(old.ApplicationCertificate))
        {
            Copy(old.ApplicationCertificate);
            StartTlsOptions.AddName(Directory, _settings!, _settings!.Cluster.PresentHost);
        }

        SystemDisk.Instance.SyncDirectory(Directory.FullPath);
    }

    public void Dispose() => Directory.Dispose();

    private static NodeSettings Require(LoadedConfiguration loaded) => loaded.Settings ?? throw new AdminException(string.Join('\n', loaded.Problems));

    /// <summary>The configuration may name further files of its directory, so the draft gets copies of them.</summary>
    private NodeSettings TakeOldConfiguration()
    {
        string text = string.Join('\n', ((string[])[old.Configuration, old.AddressConfiguration]).Where(File.Exists).Select(File.ReadAllText));
        foreach (FileInfo file in new DirectoryInfo(old.FullPath).EnumerateFiles())
        {
            if (!StartDirectory.IsOfCluster(file.Name) && text.Contains(file.Name, StringComparison.Ordinal))
            {
                Copy(file.FullName);
            }
        }

        StartDirectory.Write(Directory.Draft, text.TrimEnd());
        Directory.FollowMove();
        return Require(Directory.Load([]));
    }

    private AddressBook ReadAddresses(NodeSettings former) =>
        new AddressBookFile(SystemDisk.Instance, Path.Combine(old.NodeDirectory, former.StateFolder)).Read();

    private void Copy(string file) =>
        DurableFiles.Write(SystemDisk.Instance, Path.Combine(Directory.FullPath, Path.GetFileName(file)), File.ReadAllBytes(file));
}
