using System.Runtime.CompilerServices;
using AkkaKv.Definitions.Table;
using AkkaKv.Keyspace;
using AkkaKv.Protocol;

namespace AkkaKv.Engine.Execution;

/// <summary>
/// Prefetches the memory that upcoming requests will touch: their keys or, if they all use one large value, its elements. It changes nothing, so a wrong guess
/// only costs a little time.
/// </summary>
internal sealed class RequestPrefetcher(RandomSequence random)
{
    private readonly KeyPrefetch _keys = new();
    private readonly ElementPrefetch _elements = new();
    private readonly ulong[] _draws = new ulong[ElementPrefetch.ElementsMax];

    /// <summary>
    /// Prefetches memory for the batch's next requests, starting at index <paramref name="first"/>. Returns the index of the first request not covered, where
    /// the caller should prefetch again.
    /// </summary>
    public int At(Database database, CommandTable commands, RequestBatch batch, int first)
    {
        int end = Math.Min(batch.Count, first + KeyPrefetch.KeysMax);
        if (end - first < 2)
        {
            return end;
        }

        CommandRow? row = commands.Find(batch[first][0]);
        if (row is { Touches: not TouchedElements.Unknown } && AreSame(batch[first], batch[first + 1]))
        {
            return first + AtSeveral(database, commands, batch, first, end - first);
        }

        if (KeyPrefetch.IsWorthwhile(database))
        {
            int position = KeyPosition(row);
            for (int i = first; i < end; i++)
            {
                AddKey(database, batch[i], position);
            }

            _keys.Load(database);
        }

        return end;
    }

    /// <summary>
    /// Prefetches the memory that up to <see cref="KeyPrefetch.KeysMax"/> upcoming requests will access. Returns the number of requests that it dealt with.
    /// </summary>
    public int At(Database database, CommandTable commands, ReadOnlySpan<RequestArguments> requests)
    {
        if (requests.Length < 2)
        {
            return requests.Length;
        }

        CommandRow? row = commands.Find(requests[0][0]);
        if (row is { Touches: not TouchedElements.Unknown } && CountSame(requests) is > 1 and int same && TryElements(database, row.Touches, requests[..same]))
        {
            return same;
        }

        if (!KeyPrefetch.IsWorthwhile(database))
        {
            return requests.Length;
        }

        int position = KeyPosition(row);
        foreach (ref readonly RequestArguments request in requests)
        {
            AddKey(database, request, position);
        }

        _keys.Load(database);
        return requests.Length;
    }

    /// <summary>
    /// Prefetches a batch of a request's keys, which are at argument <paramref name="first"/> and then every <paramref name="step"/> arguments. Returns the
    /// argument index at which the caller should prefetch the next batch.
    /// </summary>
    public int AtKeys(Database database, in RequestArguments request, int first, int step)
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

    /// <summary>Guesses the first key's argument position: 1 for most commands, 3 for scripts. A wrong guess only loads a cache line needlessly.</summary>
    private static int KeyPosition(CommandRow? row) => row is not null && row.Has(CommandFlags.RunsScript) ? 3 : 1;

    private static bool AreSame(in RequestArguments first, in RequestArguments other) =>
        first.Count > 1 && other.Count > 1 && other[1].SequenceEqual(first[1]) && other[0].SequenceEqual(first[0]);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private void AddKey(Database database, in RequestArguments request, int position)
    {
        if (request.Count > position)
        {
            _keys.TryAdd(database, request[position]);
        }
    }

    /// <summary>How many consecutive requests share the first request's command and first argument.</summary>
    private static int CountSame(ReadOnlySpan<RequestArguments> requests)
    {
        ref readonly RequestArguments first = ref requests[0];
        int count = 0;
        while (count < requests.Length && AreSame(first, requests[count]))
        {
            count++;
        }

        return count;
    }

    /// <summary>
    /// Prefetches memory for several requests. This is a separate method so that the single-request path does not pay for zeroing the stack buffer.
    /// </summary>
    [MethodImpl(MethodImplOptions.NoInlining)]
    private int AtSeveral(Database database, CommandTable commands, RequestBatch batch, int first, int count)
    {
        var requests = new RequestPrefetchBuffer();
        for (int i = 0; i < count; i++)
        {
            requests[i] = batch[first + i];
        }

        return At(database, commands, requests[..count]);
    }

    /// <summary>
    /// Prefetches the collection elements that a run of requests with the same command and key will access. Returns false if the collection is too small to
    /// benefit.
    /// </summary>
    private bool TryElements(Database database, TouchedElements touched, ReadOnlySpan<RequestArguments> requests)
    {
        KeyValueEntry entry = database.Find(requests[0][1]);
        if (!ElementPrefetch.IsWorthwhile(entry))
        {
            return false;
        }

        switch (touched)
        {
            case TouchedElements.Lowest or TouchedElements.Highest:
                ElementPrefetch.LoadEnd(database, entry, requests.Length, touched == TouchedElements.Highest);
                break;
            case TouchedElements.Random:
                Span<ulong> draws = _draws.AsSpan(0, requests.Length);
                for (int i = 0; i < draws.Length; i++)
                {
                    draws[i] = random.Peek(i + 1);
                }

                ElementPrefetch.LoadRandom(database, entry, draws);
                break;
            default:
                foreach (ref readonly RequestArguments request in requests)
                {
                    _elements.TryAdd(database, request[touched == TouchedElements.Named ? Math.Min(2, request.Count - 1) : request.Count - 1]);
                }

                _elements.Load(database, entry);
                break;
        }

        return true;
    }
}
