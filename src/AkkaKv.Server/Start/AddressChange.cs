using System.Net.Sockets;
using AkkaKv.Cluster;
using AkkaKv.Cluster.Machines;
using AkkaKv.Network;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Server.Administration;
using AkkaKv.Settings;

namespace AkkaKv.Server.Start;

/// <summary>What <c>akkakv start</c> does for machines that have changed their addresses; see <see cref="AddressBook"/>.</summary>
internal static class AddressChange
{
    /// <summary>Gives a machine a new address, and lets it find the others through one of them. Nothing is written if a check fails.</summary>
    /// <param name="directory">The machine's directory.</param>
    /// <param name="settings">Its settings so far.</param>
    /// <param name="advertise">Its address from now on.</param>
    /// <param name="listen">The value of <c>--listen</c>; null if there is none.</param>
    /// <param name="join">The present address of another machine; null if they are where this one knows them.</param>
    public static async Task ApplyAsync(StartDirectory directory, NodeSettings settings, string advertise, string? listen, string? join)
    {
        var (name, former, book) = (settings.Cluster.ReachableHost, settings.Cluster.PresentHost, settings.Cluster.Addresses);
        bool isMove = advertise != StartAddressOptions.Normalize(former);
        listen ??= ChooseListenHost(settings.Cluster.Host, advertise);
        string[] sets = [.. StartAddressOptions.ToSets(listen, name).Where(set => !KeepsOwnAddress(set, settings))];
        if (isMove)
        {
            await CheckMoveAsync(directory, settings, sets).ConfigureAwait(false);
            if (listen != advertise)
            {
                await StartChecks.CheckForwardedAsync(directory.Load(sets).Settings ?? settings, advertise).ConfigureAwait(false);
            }
        }

        if (join is not null)
        {
            AddressExchange other = await AddressExchange.RunAsync(join, settings, new AddressBook()).ConfigureAwait(false);
            book.Merge(other.Book, isMove ? null : name);
        }

        if (isMove)
        {
            // The book goes last, so that the same command does everything again after a crash.
            directory.WriteAddressConfiguration([.. StartOptions.ToHocon(directory.Load(sets), sets)]);
            StartTlsOptions.AddName(directory, settings, advertise);
            book.Move(name, advertise, SystemClock.Instance.UnixMs());
            Console.WriteLine($"This machine has moved from {former} to {advertise}, and keeps its data. The logs still call it {name}."
                + (join is null ? " If all the others have new addresses too, start each of them with --advertise and --join " + advertise + "." : ""));
        }

        if (!book.IsEmpty)
        {
            new AddressBookFile(SystemDisk.Instance, settings.StateDirectory).Write(book.Text);
        }
    }

    /// <summary>Tells a joining machine where the others are, and finds the name by which they are to know it.</summary>
    /// <returns>That name, and the options that go with it.</returns>
    public static async Task<(string Name, string[] Sets)> JoinAsync(StartDirectory directory, NodeSettings settings, string join)
    {
        string advertise = settings.Cluster.ReachableHost;
        var (seed, book) = await AddressExchange.RunAsync(join, settings, new AddressBook()).ConfigureAwait(false);
        string name = book.ChooseName(advertise);
        if (book.Resolve(name) != advertise)
        {
            // Until the member has this entry, it cannot answer the machine's request to join.
            book.Move(name, advertise, SystemClock.Instance.UnixMs());
            await AddressExchange.RunAsync(join, settings, book).ConfigureAwait(false);
        }

        string[] sets =
        [
            .. seed == join ? [] : (string[])[$"akkakv.cluster.seeds={settings.Cluster.Reachable with { Host = seed }}"],
            .. name == advertise ? [] : (string[])[$"akkakv.name={StartDirectory.NameOf(name)}", .. StartAddressOptions.Announce(name)],
        ];
        if (!book.IsEmpty)
        {
            string folder = directory.Load(sets).Settings!.StateDirectory;
            DurableFiles.CreateDirectory(SystemDisk.Instance, folder);
            new AddressBookFile(SystemDisk.Instance, folder).Write(book.Text);
        }

        return (name, sets);
    }

    /// <summary>A machine that listens on all addresses goes on doing so. 0.0.0.0 stands only for those of IPv4, and :: for both kinds.</summary>
    private static string ChooseListenHost(string former, string advertise) => !new ListenAddress(former).IsWildcard ? advertise
        : StartChecks.Resolve("--advertise", advertise).AddressFamily == AddressFamily.InterNetworkV6 ? "::"
        : former;

    /// <summary>The router and the page may have been given addresses of their own.</summary>
    private static bool KeepsOwnAddress(string set, NodeSettings settings) =>
        (set.StartsWith("akkakv.router.host=", StringComparison.Ordinal) && settings.Router.Host != settings.Cluster.Host)
        || (set.StartsWith("akkakv.http.host=", StringComparison.Ordinal) && settings.Http.Host != settings.Cluster.Host);

    private static async Task CheckMoveAsync(StartDirectory directory, NodeSettings settings, string[] sets)
    {
        Roster? roster = new RosterFile(SystemDisk.Instance, settings.StateDirectory).Read()?.Roster;
        if (roster is null)
        {
            throw new AdminException($"The machine of {directory.FullPath} was never admitted. For another address, join with an empty directory.");
        }

        byte[]? cluster = new StateFile(SystemDisk.Instance, settings.StateDirectory, "cluster.json").Read();
        if (roster.Machines.Count > 1 && cluster is not null && ClusterRecord.Decode(cluster).FeatureLevel < FeatureLevels.ChangedAddresses)
        {
            throw new AdminException("A machine can change its address once all machines run this release. Finish the upgrade at the old addresses.");
        }

        var (old, _) = await AddressExchange.TryAsync(settings.Cluster.PresentHost, settings, new AddressBook()).ConfigureAwait(false);
        if (old?.Name == settings.Cluster.ReachableHost)
        {
            throw new AdminException($"This machine still runs at {settings.Cluster.PresentHost}. Stop it there first, and never start that copy again.");
        }

        StartChecks.CheckPorts(directory.Load(sets).Settings ?? settings);
    }
}
