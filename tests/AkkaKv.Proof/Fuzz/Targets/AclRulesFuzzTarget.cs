using System.Text;
using AkkaKv.Definitions.Access;
using AkkaKv.Definitions.Table;

namespace AkkaKv.Proof.Fuzz.Targets;

/// <summary>Fuzzes ACL rules, as in ACL SETUSER and ACL files. If the rules are accepted, the user's description must recreate the same user.</summary>
internal sealed class AclRulesFuzzTarget : IFuzzTarget
{
    public const string TargetName = "acl";

    private static readonly string[] Parts =
        ["on", "off", "nopass", "resetpass", "reset", "allkeys", "resetkeys", "allchannels", "resetchannels", "+@all", "-@all", "+get", "-get", "+@read",
            "-@dangerous", "+config|get", "-config|set",
            "+client|kill", "~*", "~app:*", "%R~r:*", "%W~w:*", "%RW~x", "&*", "&ch:*", ">secret", "<secret", "#" + Hash, "!" + Hash, "(+get ~a*)",
            "(%R~b -@all +@read)", "clearselectors",
            "sanitize-payload", "skip-sanitize-payload", "+select|0", "+@scripting", "nocommands", "allcommands"];

    private const string Hash = "c3ab8ff13720e8ad9047dd39466b3c8974e592c2fa383d4a3960714caef0c4f2";

    /// <inheritdoc/>
    public string Name => TargetName;

    /// <inheritdoc/>
    public IReadOnlyList<string> Words => [.. Parts, " ", "(", ")", "user x ", "\n", "%", "|", "@", "\0"];

    /// <inheritdoc/>
    public byte[] Generate(Random random) =>
        Encoding.Latin1.GetBytes(string.Join(' ', Enumerable.Range(0, random.Next(1, 9)).Select(_ => Parts[random.Next(Parts.Length)])));

    /// <inheritdoc/>
    public void Run(byte[] input)
    {
        string rules = Encoding.Latin1.GetString(input);
        AclFile.Check("users.acl", rules);
        AclFile.Check("users.acl", $"user someone {rules}");
        AclUser user = new("someone", CommandTable.Default);
        string[] words = rules.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        if (AclUserRules.ApplyAll(user, words, out _) is not null)
        {
            return;
        }

        // Skip users with a key or channel pattern that ends in ")". Such a pattern cannot be written in an ACL selector, because it would close the selector;
        // Redis has the same limit.
        if (user.Selectors.SelectMany(selector => selector.Keys.Select(keys => keys.Pattern).Concat(selector.Channels))
            .Any(pattern => pattern is [.., (byte)')']))
        {
            return;
        }

        string described = AclUserRules.Describe(user);
        AclUser again = new("someone", CommandTable.Default);
        if (AclUserRules.ApplyAll(again, described.Split(' ', StringSplitOptions.RemoveEmptyEntries), out string invalid) is { } error)
        {
            throw new FuzzFindingException($"described as '{described}', of which '{invalid}' is refused: {error}");
        }

        string second = AclUserRules.Describe(again);
        if (second != described)
        {
            throw new FuzzFindingException($"described as '{described}', which makes '{second}'");
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
    }
}
