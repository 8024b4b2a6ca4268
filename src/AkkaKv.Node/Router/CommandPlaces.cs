using AkkaKv.Commands.Table;
using AkkaKv.Protocol;
using AkkaKv.Routing.Shards;

namespace AkkaKv.Node.Router;

/// <summary>Where keys stand in requests, by the command table.</summary>
internal sealed class CommandPlaces : IRequestPlaces
{
    private static readonly Spread[] Spreads = FindSpreads();

    private readonly List<(int Position, KeySpec Spec)> _found = [];

    /// <inheritdoc/>
    public Spread Find(in Arguments request, List<int> keys)
    {
        // What is no command, or has too few arguments, any shard refuses.
        if (CommandTable.Default.FindForCall(request) is not { } row || !row.AcceptsCount(request.Count))
            return Spread.Usual;
        if (row.OnlyKeyAt > 0)
        {
            keys.Add(row.OnlyKeyAt);
        }
        else if (row.Keys.Count > 0)
        {
            _found.Clear();
            if (KeyExtraction.TryFind(row, request, _found, withChannels: true))
            {
                foreach (var (position, _) in _found)
                    keys.Add(position);
            }
        }

        return Spreads[row.Id];
    }

    private static Spread[] FindSpreads()
    {
        var spreads = new Spread[CommandTable.Default.IdCount];
        foreach (var row in CommandTable.Default.RowsAndSubcommands)
            spreads[row.Id] = Spread.Of(row.FullName);
        return spreads;
    }
}
