using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using AkkaKv.Cluster.Machines;
using AkkaKv.Protocol;
using AkkaKv.Server.Administration;
using AkkaKv.Server.Start;
using AkkaKv.Slots;

namespace AkkaKv.Server.CommandLine;

/// <summary>
/// <c>akkakv cluster …</c>: manual operations on a sharded cluster. Each command prints its plan, carries it out, and waits until it is done.
/// </summary>
/// <remarks>The parser cannot leave out a first argument that others follow, so this class assigns the words to the arguments itself.</remarks>
internal sealed class ClusterCommand
{
    private readonly Command _command = new(
        "cluster",
        $"Drain nodes, move slots, and control balancing and key placement in a sharded cluster. A password is read from {ServerAddress.PasswordVariable}.");
    private readonly Argument<string?> _subject =
        Address("NODE", "A machine of akkakv start or a data node", "The default is the machine of --data-dir or --at.");
    private readonly Argument<string?> _anyNode = Address("NODE", "Any machine of akkakv start or any data node", "Not with --data-dir or --at.");
    private readonly Argument<string?> _anySentinel = Address("SENTINEL", "Any machine of akkakv start or any sentinel", "Not with --data-dir or --at.");
    private readonly Argument<string[]> _slots = new("SLOTS") { Description = "Slots and ranges, as in 0-999 5061.", Arity = ArgumentArity.ZeroOrMore };
    private readonly Argument<string?> _count = new("COUNT") { Description = "The least number of shards.", Arity = ArgumentArity.ZeroOrOne };
    private readonly ClusterEntryOptions _entry;

    private ClusterCommand()
    {
        _entry = new ClusterEntryOptions(_command);
        var whole = new Option<bool>("--shard") { Description = "Empty the node's whole shard, even if it could run without the node." };
        var shards = new Argument<string[]>("SHARD") { Description = "Names of shards.", Arity = ArgumentArity.ZeroOrMore };
        Add(new("drain", "Hand a data node's role or slots to other nodes, so that it can be stopped.") { _subject, whole },
            run => new NodeDrain(run.Session).RunAsync(run.Node, run.Parsed.GetValue(whole)));
        Add(new("move", "Move slots to the shard of a data node, from wherever they are.") { _subject, _slots },
            run => new ManualSlotMove(run.Session).RunAsync(run.Node, [.. SplitSlots(run.Words).Select(SlotRange.Parse)]));
        Add(new("plan", "Show the running and the planned slot moves.") { _anySentinel }, run => Balance(run).ShowPlanAsync());
        Add(new("pause", "Pause automatic slot balancing.") { _anySentinel }, run => Balance(run).SwitchAsync(isOn: false));
        Add(new("resume", "Resume automatic slot balancing.") { _anySentinel }, run => Balance(run).SwitchAsync(isOn: true));
        Add(new("pin", "Exclude shards from balancing: they keep their slots and get no others.") { _anySentinel, shards },
            run => Balance(run).PinAsync(run.Words, isPinned: true));
        Add(new("unpin", "Include shards in balancing again.") { _anySentinel, shards }, run => Balance(run).PinAsync(run.Words, isPinned: false));

        var machine = new Argument<string>("HOST") { Description = "The advertised address of the machine to remove." };
        var yes = new Option<bool>("--yes") { Description = "Remove the machine. Without it, only say what would happen." };
        Add(new("remove", "Drain a running machine of akkakv start, or forget a dead one. It needs --data-dir or --at.") { machine, yes },
            run => new MachineRemoval(run.Session, run.Node, run.Words[0]).RunAsync(run.Parsed.GetValue(yes)));

        Add(new("min-shards", "Have a cluster of akkakv start form this many shards, even if fewer would do.") { _anySentinel, _count },
            run => new MinShardsChange(run.Session, run.Node).RunAsync(int.Parse(run.Words[0], CultureInfo.InvariantCulture)));

        var prefix = new Argument<string?>("PREFIX") { Description = "The beginning of keys, as in bull:.", Arity = ArgumentArity.ZeroOrOne };
        var placement = new Command("placement", "Keep all keys with a prefix on one shard, as if the prefix were their hash tag.");
        _command.Add(placement);
        Add(new("list", "Show the placement rules.") { _anyNode }, run => Rules(run).ListAsync(), placement);
        Add(new("add", "Add a rule, and move its keys.") { _anyNode, prefix }, run => Rules(run).ChangeAsync(run.Words[0], adds: true), placement);
        Add(new("remove", "Remove a rule, and spread its keys over the shards.") { _anyNode, prefix },
            run => Rules(run).ChangeAsync(run.Words[0], adds: false), placement);

        static PlacementRuleControl Rules(Invocation run) => new(run.Session, run.Node);

        static SlotBalanceControl Balance(Invocation run) => new(run.Session, run.Node);
    }

    /// <summary>Creates the <c>akkakv cluster</c> command.</summary>
    public static Command Create() => new ClusterCommand()._command;

    private static Argument<string?> Address(string name, string what, string remark) => new(name)
    {
        Description = $"{what}: {ServerAddress.Forms}. {remark}",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private static IEnumerable<string> SplitSlots(string[] words) => words.SelectMany(word => word.Split(','));

    private static bool LooksLikeSlots(string word) => word.All(letter => char.IsAsciiDigit(letter) || letter is '-' or ',');

    private void Add(Command command, Func<Invocation, Task> run, Command? parent = null)
    {
        (parent ?? _command).Add(command);
        command.Validators.Add(result =>
        {
            if ((_entry.FindProblem(result) ?? FindProblem(result)) is { } problem)
            {
                result.AddError(problem);
            }
        });
        command.SetAction(async (parsed, _) =>
        {
            try
            {
                return await RunAsync(parsed, run).ConfigureAwait(false);
            }
            catch (AdminException failure)
            {
                await Console.Error.WriteLineAsync(failure.Message).ConfigureAwait(false);
                return ExitCodes.Failed;
            }
        });
    }

    private async Task<int> RunAsync(ParseResult parsed, Func<Invocation, Task> run)
    {
        (string? text, string[] words) = Split(parsed.CommandResult);
        ServerAddress? address = text is not null && ServerAddress.TryParse(text, out ServerAddress? given) ? given : null;
        using AdminSession? session = await _entry.OpenAsync(parsed, address).ConfigureAwait(false);
        if (session is null)
        {
            return ExitCodes.WrongConfiguration;
        }

        async Task RunOnceAsync() =>
            await run(new Invocation(parsed, session, await ChooseNodeAsync(parsed, session, address).ConfigureAwait(false), words)).ConfigureAwait(false);

        try
        {
            // A command about one machine says at once that this machine does not answer. The others can use any.
            Argument first = parsed.CommandResult.Command.Arguments[0];
            await (first == _anyNode || first == _anySentinel ? session.RepeatThroughFailoverAsync(RunOnceAsync) : RunOnceAsync()).ConfigureAwait(false);
            return ExitCodes.Ok;
        }
        catch (AdminException failure)
        {
            throw new AdminException(session.WithPresentAddresses(failure.Message));
        }
    }

    private async Task<HostPort> ChooseNodeAsync(ParseResult parsed, AdminSession session, ServerAddress? address)
    {
        Argument first = parsed.CommandResult.Command.Arguments[0];
        if (session.Entrance is not { } entrance)
        {
            // Without a router, a machine is still removed at a sentinel's port, as in the last release.
            HostPort given = (address ?? _entry.ReadAt(parsed)!).Endpoint;
            return IsAddress(first) ? given : given with { Port = StartDirectory.SentinelPort };
        }

        var choice = new MachineChoice(session, entrance.Machines);
        if (first == _subject)
        {
            // Of the port only the copy counts, because a machine may be named by its router's.
            return choice.DataNodeOf(_entry.NamesEntry(parsed.CommandResult) || _entry.HasAvoidedRouter ? address?.Endpoint.Host : null)
                .WithCopy(CopyPorts.CopyOf(address?.Endpoint.Port ?? 0));
        }

        return await (first == _anyNode ? choice.FindDataNodeAsync() : choice.FindVoterAsync()).ConfigureAwait(false);
    }

    private bool IsAddress(Argument argument) => argument == _subject || argument == _anyNode || argument == _anySentinel;

    /// <summary>Separates the address, if one is given, from the words that follow it.</summary>
    private (string? Address, string[] Words) Split(CommandResult result)
    {
        IList<Argument> arguments = result.Command.Arguments;
        string[] words = [.. arguments.SelectMany(argument => result.GetResult(argument)?.Tokens ?? []).Select(token => token.Value)];
        return words is [var first, .. var rest] && IsAddress(arguments[0])
            && (!_entry.NamesEntry(result) || (arguments[0] == _subject && !LooksLikeSlots(first)))
            ? (first, rest)
            : (null, words);
    }

    private string? FindProblem(CommandResult result)
    {
        (string? address, string[] words) = Split(result);
        (Argument first, Argument last) = (result.Command.Arguments[0], result.Command.Arguments[^1]);
        if (address is null && !_entry.NamesEntry(result))
        {
            return $"{(IsAddress(first) ? first.Name : "--at")} or --data-dir is required";
        }

        if (address is not null && !ServerAddress.TryParse(address, out _))
        {
            return $"{first.Name}: expected {ServerAddress.Forms}";
        }

        if (words.Length > (IsAddress(last) ? 0 : last.Arity.MaximumNumberOfValues))
        {
            return $"With --data-dir or --at, leave {first.Name} out";
        }

        if (words.Length == 0 && !IsAddress(last))
        {
            return $"{last.Name} is required";
        }

        if (last == _count && !(int.TryParse(words[0], CultureInfo.InvariantCulture, out int count) && count is >= 1 and <= Rosters.ShardsMax))
        {
            return $"COUNT: expected a number from 1 to {Rosters.ShardsMax}, found '{words[0]}'";
        }

        return last == _slots && SplitSlots(words).FirstOrDefault(text => !SlotRange.TryParse(text, out _)) is { } wrong
            ? $"SLOTS: expected a slot from 0 to {KeySlot.Count - 1} or a range such as 0-999, found '{wrong}'"
            : null;
    }

    /// <summary>One run of a subcommand, with the node at which it begins and the words after the address.</summary>
    private sealed record Invocation(ParseResult Parsed, AdminSession Session, HostPort Node, string[] Words);
}
