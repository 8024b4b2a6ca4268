using System.Diagnostics;

namespace AkkaKv.EndToEnd.Tests.Differential;

/// <summary>Minimises a failing test case by removing steps for as long as the remaining steps still fail (delta debugging).</summary>
internal static class FailingCaseShrinker
{
    private static readonly TimeSpan TimeLimit = TimeSpan.FromSeconds(20);

    public static List<T> Shrink<T>(List<T> steps, Predicate<List<T>> fails)
    {
        Stopwatch time = Stopwatch.StartNew();
        int size = steps.Count / 2;
        while (size > 0 && time.Elapsed < TimeLimit)
        {
            bool shortened = false;
            for (int first = Math.Max(steps.Count - size, 0); first >= 0 && time.Elapsed < TimeLimit; first -= size)
            {
                List<T> without = [.. steps.Take(first), .. steps.Skip(first + size)];
                if (without.Count < steps.Count && fails(without))
                {
                    steps = without;
                    shortened = true;
                }
            }

            size = shortened ? Math.Min(size, steps.Count) : size / 2;
        }

        return steps;
    }
}
