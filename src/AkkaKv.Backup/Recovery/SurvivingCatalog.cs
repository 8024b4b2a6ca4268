using AkkaKv.Cluster.Catalog;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine.Placement;
using AkkaKv.Protocol;
using AkkaKv.Protocol.Records;
using AkkaKv.Slots;

namespace AkkaKv.Backup.Recovery;

/// <summary>A cluster's users, settings and placement rules, in the form that an archive has. Functions and indexes are in the data files.</summary>
/// <param name="catalog">The newest catalog that has survived; null if none has.</param>
internal sealed class SurvivingCatalog(ClusterCatalog? catalog)
{
    private const string NoPassword = "nopass";

    /// <inheritdoc cref="Restoring.IRestoreSource.Users"/>
    public IReadOnlyList<string> Users => [.. ValuesOf(CatalogKind.User).Select(user => $"user {user.Key.Key.Name} {DescribeUser(user.Key, user.Value)}")];

    /// <inheritdoc cref="Archives.RestorePoint.Settings"/>
    public IReadOnlyList<string> Settings =>
    [
        .. ValuesOf(CatalogKind.Setting).Where(setting => ConfigTable.Find(setting.Key.Key.Name) is { IsBackedUp: true })
            .Select(setting => $"{setting.Key.Key.Name} {setting.Value}"),
    ];

    /// <summary>The rules by which keys belonged to slots; null if they are unknown.</summary>
    public KeyPlacement? Placement => catalog is null ? null : new KeyPlacement(PlacementState.Rules);

    /// <summary>The prefixes for which an operator has asked. The new cluster learns the others again.</summary>
    public IReadOnlyList<string> OperatorPrefixes =>
        [.. PlacementChange.SettledRules(PlacementState).Rules.Where(rule => !rule.IsLearned).Select(rule => rule.Prefix)];

    private PlacementState PlacementState => PlacementChange.Read(ValuesOf(CatalogKind.Placement).Select(entry => entry.Value).FirstOrDefault());

    private IEnumerable<(GroupKey Key, string Value)> ValuesOf(CatalogKind kind) =>
        catalog?.Entries.Where(entry => entry.Key.Key.Kind == kind && entry.Value.Value is not null).Select(entry => (entry.Key, entry.Value.Value!)) ?? [];

    private string DescribeUser(GroupKey user, string rules)
    {
        var passwords = catalog!.Entries.GetValueOrDefault(user with { Key = user.Key with { Kind = CatalogKind.Passwords } })?.Value ?? "";
        var words = passwords.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(hash => hash == NoPassword ? hash : $"#{hash}");
        return string.Join(' ', rules.Split('\n').Concat(words));
    }
}
