namespace AkkaKv.Platform;

/// <summary>Lets a latency-critical thread opt out of running actors. An idle actor normally runs on the thread that sends it a message.</summary>
public static class InlineActorPolicy
{
    [ThreadStatic]
    private static bool _isForbidden;

    /// <summary>Whether the calling thread must not run actors.</summary>
    public static bool IsForbidden => _isForbidden;

    /// <summary>Forbids the calling thread to run actors from now on.</summary>
    public static void Forbid() => _isForbidden = true;
}
