using AkkaKv.Definitions.Table;

namespace AkkaKv.Definitions.Access;

/// <summary>
/// An ACL selector: one set of a user's permission rules. A request is allowed if one of the user's selectors allows the command and all of its keys and
/// channels.
/// </summary>
internal sealed class AclSelector
{
    public AclSelector(CommandTable table)
    {
        Table = table;
        Commands = new AllowedCommands(table);
        CommandRules = new OrderedAclCommandRules();
    }

    private AclSelector(AclSelector other)
    {
        Table = other.Table;
        Commands = other.Commands.Clone();
        CommandRules = other.CommandRules.Clone();
        Databases = other.Databases;
        AllKeys = other.AllKeys;
        Keys = [.. other.Keys];
        AllChannels = other.AllChannels;
        Channels = [.. other.Channels];
    }

    public CommandTable Table { get; }

    public AllowedCommands Commands { get; }

    /// <summary>The ACL rules, as given, that produced <see cref="Commands"/>.</summary>
    public OrderedAclCommandRules CommandRules { get; }

    /// <summary>The allowed database numbers, sorted; null means all databases. The array is replaced, never modified.</summary>
    public int[]? Databases { get; set; }

    /// <summary>Whether the ACL selector allows reading and writing all keys. If so, its list of key patterns is empty.</summary>
    public bool AllKeys { get; set; }

    /// <summary>The key patterns that the selector allows.</summary>
    public List<KeyPattern> Keys { get; } = [];

    /// <summary>Whether the ACL selector allows all pub/sub channels. If so, its list of channel patterns is empty.</summary>
    public bool AllChannels { get; set; }

    /// <summary>The patterns of allowed channels.</summary>
    public List<byte[]> Channels { get; } = [];

    /// <summary>Whether the selector allows all commands, keys, channels and databases.</summary>
    public bool AllowsEverything => Commands.IsAll && AllKeys && AllChannels && Databases is null;

    public AclSelector Clone() => new(this);
}
