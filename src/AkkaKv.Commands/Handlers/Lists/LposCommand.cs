using AkkaKv.Definitions;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values;
using AkkaKv.Keyspace.Values.Lists;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.Lists;

/// <summary>LPOS key element [RANK r] [COUNT n] [MAXLEN m]: finds an element's positions in a list.</summary>
internal static class LposCommand
{
    public static void Run(CommandContext context)
    {
        if (!TryReadOptions(context, out LposOptions options))
        {
            return;
        }

        KeyValueEntry entry = context.LookupRead(context.Args[1]);
        if (!entry.Exists)
        {
            ReplyNothing(context, options);
            return;
        }

        if (entry.Type != DataType.List)
        {
            context.Reply.Error(CommonErrorReplies.WrongType);
            return;
        }

        ListView list = context.Database.ReadList(entry);
        long length = list.Count;
        long compared = options.MaxLength == 0 ? length : Math.Min(options.MaxLength, length);
        var search = new LposMatchWriter(context.Reply, options);
        if (options.Rank > 0)
        {
            long index = 0;
            foreach (CollectionElement element in list.Range(0, compared))
            {
                if (element.Equals(context.Args[2]) && search.AddMatchAndCheckDone(index))
                {
                    break;
                }

                index++;
            }
        }
        else
        {
            long index = length - 1;
            foreach (CollectionElement element in list.Reverse(length - 1, compared))
            {
                if (element.Equals(context.Args[2]) && search.AddMatchAndCheckDone(index))
                {
                    break;
                }

                index--;
            }
        }

        search.Complete();
    }

    private static void ReplyNothing(CommandContext context, in LposOptions options)
    {
        if (options.Count >= 0)
        {
            context.Reply.Array(0);
        }
        else
        {
            context.Reply.NullBulk();
        }
    }

    private static bool TryReadOptions(CommandContext context, out LposOptions options)
    {
        long rank = 1;
        long count = -1;
        long maxLength = 0;
        options = default;
        for (int i = 3; i < context.Args.Count; i += 2)
        {
            bool hasValue = i + 1 < context.Args.Count;
            if (hasValue && context.IsWord(i, "RANK"u8))
            {
                if (!context.TryReadInteger(i + 1, out rank))
                {
                    return false;
                }

                if (rank == long.MinValue && context.Settings.RepliesAsRedis8)
                {
                    return context.Refuse(ListEditCommands.NotNegatable);
                }

                if (rank == 0)
                {
                    context.Reply.Error(
                        "ERR RANK can't be zero: use 1 to start from the first match, 2 from the second ... "u8
                            + "or use negative to start from the end of the list"u8);
                    return false;
                }
            }
            else if (hasValue && context.IsWord(i, "COUNT"u8))
            {
                if (!context.TryReadAtLeast(i + 1, 0, "ERR COUNT can't be negative"u8, out count))
                {
                    return false;
                }
            }
            else if (hasValue && context.IsWord(i, "MAXLEN"u8))
            {
                if (!context.TryReadAtLeast(i + 1, 0, "ERR MAXLEN can't be negative"u8, out maxLength))
                {
                    return false;
                }
            }
            else
            {
                return context.Refuse(CommonErrorReplies.Syntax);
            }
        }

        options = new LposOptions(rank, count, maxLength);
        return true;
    }

    /// <param name="Rank">LPOS's RANK: the first match to return, counted from the end if negative.</param>
    /// <param name="Count">LPOS's COUNT: the number of matches to return; 0 for all, -1 for one match that is not in an array.</param>
    /// <param name="MaxLength">LPOS's MAXLEN: the number of elements to examine; 0 for all.</param>
    private readonly record struct LposOptions(long Rank, long Count, long MaxLength);

    /// <summary>Counts the list elements that LPOS matches, and writes the positions that its RANK and COUNT options select.</summary>
    private ref struct LposMatchWriter
    {
        private readonly ReplyWriter _reply;
        private readonly long _wanted;
        private readonly DeferredLengthReply _array;
        private long _skipped;
        private long _found;

        public LposMatchWriter(ReplyWriter reply, in LposOptions options)
        {
            _reply = reply;

            // An LPOS RANK of long.MinValue cannot be negated. As in Redis 7.0, it skips no matches and lifts the COUNT limit.
            bool isSmallest = options.Rank == long.MinValue;
            _wanted = isSmallest ? Math.Min(options.Count, 0) : options.Count;
            _skipped = isSmallest ? 0 : Math.Abs(options.Rank) - 1;
            _array = options.Count >= 0 ? reply.BeginArray() : default;
        }

        /// <summary>
        /// Handles a list element that matches LPOS's argument, writing its index unless RANK skips it. Returns true if no more matches are needed.
        /// </summary>
        public bool AddMatchAndCheckDone(long index)
        {
            if (_skipped > 0)
            {
                _skipped--;
                return false;
            }

            _found++;
            _reply.Integer(index);
            return _wanted < 0 || _found == _wanted;
        }

        public readonly void Complete()
        {
            if (_wanted >= 0)
            {
                _reply.EndArray(_array, _found);
            }
            else if (_found == 0)
            {
                _reply.NullBulk();
            }
        }
    }
}
