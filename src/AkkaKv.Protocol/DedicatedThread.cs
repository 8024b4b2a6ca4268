namespace AkkaKv.Protocol;

/// <summary>Starts work that blocks for long, and that somebody already counts on.</summary>
public static class DedicatedThread
{
    /// <summary>Runs it on a background thread of its own. Where the system gives none, for lack of descriptors or by a limit on processes, a thread of the pool does it.</summary>
    public static void Start(string name, Action work)
    {
        try
        {
            new Thread(work.Invoke) { IsBackground = true, Name = name }.Start();
        }
        catch (OutOfMemoryException)
        {
            ThreadPool.UnsafeQueueUserWorkItem(static work => work(), work, preferLocal: false);
        }
    }
}
