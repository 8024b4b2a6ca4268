using AkkaKv.Commands.Table;
using AkkaKv.Keyspace;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Execution;

/// <summary>
/// Looks ahead at requests that are executed next, one after the other, and has loaded at the same time what they will touch: their keys, or, where they all go to
/// one large value, its elements. Changes nothing, so a wrong guess costs a little time and no more.
/// </summary>
internal sealed class LookAhead(CommandEngine engine)
{
    private readonly KeyPrefetch _keys = new();
    private readonly ElementPrefetch _elements = new();
    private readonly ulong[] _draws = new ulong[ElementPrefetch.ElementsMax];

    /// <summary>Looks ahead from request <paramref name="first"/> on. Returns the number of the request before which to look ahead again.</summary>
    public int At(Database database, CommandTable commands, RequestBatch batch, int first)
    {
        int end = Math.Min(batch.Count, first + KeyPrefetch.KeysMax);
        if (end - first < 2)
        {
            return end;
        }

        int endOfSame = FindEndOfSame(batch, first, end);
        if (endOfSame - first > 1 && TryElements(database, commands, batch, first, endOfSame))
        {
            return endOfSame;
        }

        if (!KeyPrefetch.IsWorthwhile(database))
        {
            return end;
        }

        // Most commands have their first key here, and scripts behind their name and the number of keys; where it is something else, a line is loaded in vain.
        int position = commands.Find(batch[first][0]) is { } row && row.Has(CommandFlags.RunsScript) ? 3 : 1;
        for (int i = first; i < end; i++)
        {
            Arguments request = batch[i];
            if (request.Count > position)
            {
                _keys.TryAdd(database, request[position]);
            }
        }

        _keys.Load(database);
        return end;
    }

    /// <summary>
    /// Looks ahead at the keys of one request, which stand at <paramref name="first"/> and every <paramref name="step"/> arguments behind it. Returns the argument before
    /// which to look ahead again.
    /// </summary>
    public int AtKeys(Database database, in Arguments request, int first, int step)
    {
        if (request.Count - first <= step || !KeyPrefetch.IsWorthwhile(database))
        {
            return request.Count;
        }

        int next = first;
        while (next < request.Count && _keys.TryAdd(database, request[next]))
        {
            next += step;
        }

        _keys.Load(database);
        return next;
    }

    /// <summary>Where the requests end that have the command and the first argument of request <paramref name="first"/>.</summary>
    private static int FindEndOfSame(RequestBatch batch, int first, int end)
    {
        Arguments request = batch[first];
        if (request.Count < 2)
        {
            return first;
        }

        int next = first + 1;
        while (next < end && batch[next] is { Count: > 1 } other && other[1].SequenceEqual(request[1]) && other[0].SequenceEqual(request[0]))
        {
            next++;
        }

        return next;
    }

    /// <summary>Looks ahead at requests of one command on one key. False if its value is not large, or the command does not tell what it will touch.</summary>
    private bool TryElements(Database database, CommandTable commands, RequestBatch batch, int first, int end)
    {
        TouchedElements touched = commands.Find(batch[first][0])?.Touches ?? TouchedElements.Unknown;
        if (touched == TouchedElements.Unknown)
        {
            return false;
        }

        Entry entry = database.Find(batch[first][1]);
        if (!ElementPrefetch.IsWorthwhile(entry))
        {
            return false;
        }

        switch (touched)
        {
            case TouchedElements.Lowest or TouchedElements.Highest:
                ElementPrefetch.LoadEnd(database, entry, end - first, touched == TouchedElements.Highest);
                break;
            case TouchedElements.Random:
                Span<ulong> draws = _draws.AsSpan(0, end - first);
                for (int i = 0; i < draws.Length; i++)
                {
                    draws[i] = engine.Random.Peek(i + 1);
                }

                ElementPrefetch.LoadRandom(database, entry, draws);
                break;
            default:
                for (int i = first; i < end; i++)
                {
                    Arguments request = batch[i];
                    _elements.TryAdd(database, entry, request[touched == TouchedElements.Named ? Math.Min(2, request.Count - 1) : request.Count - 1]);
                }

                _elements.Load(database, entry);
                break;
        }

        return true;
    }
}
