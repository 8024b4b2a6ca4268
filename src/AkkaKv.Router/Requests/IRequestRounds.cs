namespace AkkaKv.Router.Requests;

/// <summary>The progress of a request that needs several round trips to the shards.</summary>
internal interface IRequestRounds
{
    /// <summary>Whether the next round needs new parts.</summary>
    bool IsRoundOver { get; }

    /// <summary>Makes the parts of the next round, by the current slot map.</summary>
    void ReplaceParts();

    /// <summary>Called when all parts of a round are answered.</summary>
    void OnAnswered(List<RoutedRequest> parts);
}
