namespace AkkaKv.Modules.Suggestions;

/// <summary>A suggestion that completes a prefix, with its score for that prefix.</summary>
internal readonly record struct RankedSuggestion(float Score, SuggestionPosition Position) : IComparable<RankedSuggestion>
{
    /// <summary>The better one is less. Equal scores keep the order of their texts.</summary>
    public int CompareTo(RankedSuggestion other) => other.Score.CompareTo(Score) is not 0 and var order
        ? order
        : (Position.Page, Position.Offset).CompareTo((other.Position.Page, other.Position.Offset));
}

/// <summary>Finds the best completions of a prefix, with Redis's scores.</summary>
internal static class SuggestionRanking
{
    private const double FactorOfEdit = 0.1353352832366127;

    /// <summary>Puts the best completions in order at the start of <paramref name="room"/>, and returns their number: at most half of its length.</summary>
    /// <param name="pages">The suggestions.</param>
    /// <param name="prefix">At most <see cref="EditDistanceWalk.CharactersMax"/> characters in lower case.</param>
    /// <param name="isFuzzy">Whether the prefix may need one edit.</param>
    /// <param name="room">Twice as long as the number of completions that are wanted.</param>
    public static int FindBest(in SuggestionPages pages, scoped ReadOnlySpan<byte> prefix, bool isFuzzy, Span<RankedSuggestion> room)
    {
        var walk = new EditDistanceWalk(prefix, editsMax: 1, stackalloc int[EditDistanceWalk.BufferLength]);
        Span<byte> bound = stackalloc byte[Suggestion.FoldedLengthMax + 1];
        var (count, wanted, isFull) = (0, room.Length / 2, false);
        for (var position = pages.Seek(isFuzzy ? default : prefix); wanted > 0 && pages.Has(position);)
        {
            var suggestion = pages.At(position);
            var next = pages.After(position);
            if (isFuzzy ? walk.Fits(suggestion.Folded, mayContinue: true) : suggestion.Folded.StartsWith(prefix))
            {
                room[count] = new RankedSuggestion(ScoreOf(suggestion, prefix, isFuzzy ? walk.Edits : 0), position);
                count += isFull && room[count].CompareTo(room[wanted - 1]) > 0 ? 0 : 1;
                if (count == room.Length)
                {
                    room.Sort();
                    (count, isFull) = (wanted, true);
                }
            }
            else if (!isFuzzy)
            {
                break;
            }
            else if (suggestion.Folded[..walk.HopelessLength] is [_, ..] hopeless && System.Text.Unicode.Utf8.IsValid(hopeless))
            {
                // Valid UTF-8 has no byte 0xFF, so the last byte can be raised to get behind all texts with this beginning.
                hopeless.CopyTo(bound);
                bound[hopeless.Length - 1]++;
                next = pages.Seek(bound[..hopeless.Length]);
            }

            position = next;
        }

        room[..count].Sort();
        return Math.Min(count, wanted);
    }

    /// <summary>As in Redis, the text's length is counted in characters and the prefix's in bytes.</summary>
    private static float ScoreOf(scoped Suggestion suggestion, scoped ReadOnlySpan<byte> prefix, int edits)
    {
        var score = suggestion.Text.SequenceEqual(prefix) ? int.MaxValue : suggestion.Score;
        score = edits == 0 ? score : (float)(score * FactorOfEdit);
        return (float)(score / Math.Sqrt(1 + Math.Abs(EditDistanceWalk.CountCharacters(suggestion.Text) - prefix.Length)));
    }
}
