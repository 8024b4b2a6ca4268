namespace AkkaKv.EndToEnd.Tests.Differential.Sessions;

/// <summary>
/// Generates a random session of several clients. Each client runs scenarios, such as a transaction or a login, whose steps are split into pipelines at random
/// and interleaved with other clients' steps. Each seed omits some kinds of scenario, so that the remaining kinds interact often.
/// </summary>
internal static class SessionGenerator
{
    public const int Clients = 4;

    /// <summary>Three hash tags, one for a slot in each of three shards.</summary>
    public static readonly string[] Tags = ["{b}", "{c}", "{a}"];

    private const int Turns = 60;

    public static List<SessionStep> Draw(int seed, SessionComparisonOptions options)
    {
        ArgumentPool pool = new(new Random(seed));
        KeyCommandScenarios data = new(pool, options);
        LoginScenarios logins = new(pool, options);
        PushScenarios pushes = new(pool);
        ServerScenarios server = new(pool, options);
        Func<int, IEnumerable<SessionStep>>[] optional =
        [
            _ => data.Transaction(), _ => data.Script(), _ => data.SeveralSlots(), data.Blocking, _ => data.Silent(),
            _ => logins.Login(), _ => logins.ChangeOfUser(), _ => logins.Farewell(), _ => logins.Kill(),
            _ => pushes.PubSub(), _ => pushes.PubSub(), _ => pushes.Tracking(), _ => pushes.CachedKeys(),
            _ => server.OwnConnection(), _ => server.Administration(), _ => server.Mistake(),
        ];
        Func<int, IEnumerable<SessionStep>>[] stories = [_ => data.Commands(), .. optional.Where(_ => pool.Chance(55))];

        List<SessionStep> steps = [.. logins.Preparation().Concat(pushes.Preparation()).Select(step => step with { Turn = -1 })];
        Queue<SessionStep>[] planned = [.. Enumerable.Range(0, Clients).Select(_ => new Queue<SessionStep>(logins.Greeting()))];
        for (int turn = 0; turn < Turns; turn++)
        {
            int client = pool.Random.Next(Clients);
            for (int taken = 0, wanted = pool.Pick(1, 2, 4, 8, 16); taken < wanted; taken++)
            {
                while (planned[client].Count == 0)
                {
                    planned[client] = new Queue<SessionStep>(pool.Pick<Func<int, IEnumerable<SessionStep>>>(stories)(client));
                }

                if (taken > 0 && planned[client].Peek().IsAlone)
                {
                    break;
                }

                SessionStep step = planned[client].Dequeue();
                steps.Add(step with { Turn = turn, Client = client });
                if (step.IsAlone || step.Ending != ConnectionEnding.None || step.Requests.Any(DocumentedDifferences.MayBlock))
                {
                    break;
                }
            }
        }

        return steps;
    }
}
