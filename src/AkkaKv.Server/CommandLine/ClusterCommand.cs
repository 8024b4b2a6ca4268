using System.CommandLine;
using System.CommandLine.Parsing;
using AkkaKv.Network.Tls;
using AkkaKv.Server.Administration;
using AkkaKv.Slots;

namespace AkkaKv.Server.CommandLine;

/// <summary>
/// <c>akkakv cluster …</c>: manual operations on a sharded cluster. Each command prints its plan, carries it out, and waits until it is done.
/// </summary>
internal sealed class ClusterCommand
{
    private readonly Command _command = new(
        "cluster",
        $"Drain nodes, move slots, and control balancing and key placement in a sharded cluster. A password is read from {ServerAddress.PasswordVariable}.");
    private readonly Option<bool> _dryRun = new("--dry-run") { Description = "Say what would happen, and change nothing.", Recursive = true };
    private readonly Option<string?> _user = new("--user") { Description = "The user to log in as.", Recursive = true };
    private readonly TlsOptions _tls;

    private ClusterCommand()
    {
        _command.Add(_dryRun);
        _command.Add(_user);
        _tls = new TlsOptions(_command);

        Argument<ServerAddress> node = Address("NODE", "A data node");
        Argument<ServerAddress> sentinel = Address("SENTINEL", "Any sentinel");
        var whole = new Option<bool>("--shard") { Description = "Empty the node's whole shard, even if it could run without the node." };
        var slots = new Argument<SlotRange[]>("SLOTS")
        {
            Description = "Slots and ranges, as in 0-999 5061.",
            Arity = ArgumentArity.OneOrMore,
            CustomParser = ParseSlots,
        };
        var shards = new Argument<string[]>("SHARD") { Description = "Names of shards.", Arity = ArgumentArity.OneOrMore };
        Add(new("drain", "Hand a data node's role or slots to other nodes, so that it can be stopped.") { node, whole },
            (session, parsed) => new NodeDrain(session).RunAsync(parsed.GetValue(node)!.Endpoint, parsed.GetValue(whole)));
        Add(new("move", "Move slots to the shard of a data node, from wherever they are.") { node, slots },
            (session, parsed) => new ManualSlotMove(session).RunAsync(parsed.GetValue(node)!.Endpoint, parsed.GetValue(slots)!));
        Add(new("plan", "Show the running and the planned slot moves.") { sentinel }, (session, parsed) => Balance(session, parsed).ShowPlanAsync());
        Add(new("pause", "Pause automatic slot balancing.") { sentinel }, (session, parsed) => Balance(session, parsed).SwitchAsync(isOn: false));
        Add(new("resume", "Resume automatic slot balancing.") { sentinel }, (session, parsed) => Balance(session, parsed).SwitchAsync(isOn: true));
        Add(new("pin", "Exclude shards from balancing: they keep their slots and get no others.") { sentinel, shards },
            (session, parsed) => Balance(session, parsed).PinAsync(parsed.GetValue(shards)!, isPinned: true));
        Add(new("unpin", "Include shards in balancing again.") { sentinel, shards },
            (session, parsed) => Balance(session, parsed).PinAsync(parsed.GetValue(shards)!, isPinned: false));

        var machine = new Argument<string>("HOST") { Description = "The advertised address of the machine to remove." };
        var at = new Option<ServerAddress>("--at")
        {
            Description = "The address of any running machine. Its sentinel is asked.",
            HelpName = "host",
            Required = true,
            CustomParser = result => ParseAddress("--at", result),
        };
        var yes = new Option<bool>("--yes") { Description = "Remove the machine. Without it, only say what would happen." };
        Add(new("remove", "Drain a running machine of akkakv start, or forget a dead one.") { machine, at, yes },
            (session, parsed) => new MachineRemoval(session, parsed.GetValue(at)!.Endpoint.Host, parsed.GetValue(machine)!).RunAsync(parsed.GetValue(yes)));

        var prefix = new Argument<string>("PREFIX") { Description = "The beginning of keys, as in bull:." };
        var placement = new Command("placement", "Keep all keys with a prefix on one shard, as if the prefix were their hash tag.");
        _command.Add(placement);
        Add(new("list", "Show the placement rules.") { node }, (session, parsed) => Rules(session, parsed).ListAsync(), placement);
        Add(new("add", "Add a rule. No key may match it yet.") { node, prefix },
            (session, parsed) => Rules(session, parsed).ChangeAsync(parsed.GetValue(prefix)!, adds: true), placement);
        Add(new("remove", "Remove a rule. No key may match it any more.") { node, prefix },
            (session, parsed) => Rules(session, parsed).ChangeAsync(parsed.GetValue(prefix)!, adds: false), placement);

        PlacementRuleControl Rules(AdminSession session, ParseResult parsed) => new(session, parsed.GetValue(node)!.Endpoint);

        SlotBalanceControl Balance(AdminSession session, ParseResult parsed) => new(session, parsed.GetValue(sentinel)!.Endpoint);
    }

    /// <summary>Creates the <c>akkakv cluster</c> command.</summary>
    public static Command Create() => new ClusterCommand()._command;

    private void Add(Command command, Func<AdminSession, ParseResult, Task> run, Command? parent = null)
    {
        (parent ?? _command).Add(command);
        command.SetAction(async (parsed, _) =>
        {
            ServerAddress address = command.Options.OfType<Option<ServerAddress>>().SingleOrDefault() is { } option
                ? parsed.GetValue(option)!
                : parsed.GetValue(command.Arguments.OfType<Argument<ServerAddress>>().Single())!;
            if (!_tls.TryLoad(parsed, address, out TlsContext? tls))
            {
                return ExitCodes.WrongConfiguration;
            }

            using var session = new AdminSession(tls, address.CreateLogin(parsed.GetValue(_user)), parsed.GetValue(_dryRun), Console.Out);
            try
            {
                await run(session, parsed).ConfigureAwait(false);
                return ExitCodes.Ok;
            }
            catch (AdminException failure)
            {
                await Console.Error.WriteLineAsync(failure.Message).ConfigureAwait(false);
                return ExitCodes.Failed;
            }
        });
    }

    private static Argument<ServerAddress> Address(string name, string description) => new(name)
    {
        Description = $"{description}: {ServerAddress.Forms}.",
        Arity = ArgumentArity.ExactlyOne,
        CustomParser = result => ParseAddress(name, result),
    };

    private static ServerAddress? ParseAddress(string name, ArgumentResult result)
    {
        if (!ServerAddress.TryParse(result.Tokens[0].Value, out ServerAddress? address))
        {
            result.AddError($"{name}: expected {ServerAddress.Forms}");
        }

        return address;
    }

    private static SlotRange[] ParseSlots(ArgumentResult result)
    {
        var ranges = new List<SlotRange>();
        foreach (string text in result.Tokens.SelectMany(token => token.Value.Split(',')))
        {
            if (SlotRange.TryParse(text, out SlotRange range))
            {
                ranges.Add(range);
            }
            else
            {
                result.AddError($"SLOTS: expected a slot from 0 to {KeySlot.Count - 1} or a range such as 0-999, found '{text}'");
            }
        }
        return [.. ranges];
    }
}
