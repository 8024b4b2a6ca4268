using System.Diagnostics;
using AkkaKv.Persistence.Aof;
using AkkaKv.Protocol;

namespace AkkaKv.Actors.Saving.Aof;

/// <summary>
/// Forces a file on a thread of its own, one at a time, so that its writer can go on meanwhile: replies wait for what is written, and a disk may take long to be forced.
/// Everything but <see cref="IsRunning"/> belongs to the writer.
/// </summary>
/// <param name="ended">Called on that thread when the disk has answered.</param>
internal sealed class BackgroundForce(Action ended)
{
    private const int Idle = 0;
    private const int Running = 1;
    private const int Ended = 2;

    private readonly SemaphoreSlim _begun = new(0);
    private bool _hasThread;
    private IAofFile? _file;
    private Result _result;
    private int _state;

    /// <summary>Whether the disk is at it, or what came of it was not looked at yet.</summary>
    public bool IsRunning => Volatile.Read(ref _state) != Idle;

    /// <summary>Begins; nothing may be under way.</summary>
    /// <param name="file">What is forced. It must stay open.</param>
    /// <param name="offset">Up to where the stream is written in it.</param>
    public void Begin(IAofFile file, long offset)
    {
        (_file, _result) = (file, new Result(offset, file.Length, Stopwatch.GetTimestamp(), null));
        Volatile.Write(ref _state, Running);
        if (!_hasThread)
            DedicatedThread.Start("aof-fsync", Run);
        _hasThread = true;
        _begun.Release();
    }

    /// <summary>Takes what came of it, once; false while the disk is at it, or if nothing was begun.</summary>
    public bool TryTake(out Result result)
    {
        if (Volatile.Read(ref _state) != Ended)
        {
            result = default;
            return false;
        }

        (result, _file) = (_result, null);
        Volatile.Write(ref _state, Idle);
        return true;
    }

    /// <summary>Nothing more is forced; nothing may be under way.</summary>
    public void End()
    {
        _file = null;
        _begun.Release();
    }

    private void Run()
    {
        while (true)
        {
            _begun.Wait();
            if (_file is not { } file)
                return;
            try
            {
                file.Force();
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                _result = _result with { Failure = e };
            }

            Volatile.Write(ref _state, Ended);
            ended();
        }
    }

    /// <summary>What came of it.</summary>
    /// <param name="Offset">Up to where the disk has the stream, if there is no failure.</param>
    /// <param name="Length">How long the file was when it began.</param>
    /// <param name="BegunAt">When that was, by <see cref="Stopwatch"/>.</param>
    /// <param name="Failure">Why the disk may not have it; null: it has.</param>
    public readonly record struct Result(long Offset, long Length, long BegunAt, Exception? Failure);
}
