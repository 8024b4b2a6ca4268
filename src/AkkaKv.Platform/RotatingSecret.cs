namespace AkkaKv.Platform;

/// <summary>A secret that can change while the process runs. Safe from any thread.</summary>
public sealed class RotatingSecret(CurrentAndPreviousSecret initial)
{
    private readonly Lock _changing = new();
    private readonly Lock _subscribing = new();
    private volatile CurrentAndPreviousSecret _value = initial;
    private volatile SecretChangeSubscription[] _subscriptions = [];

    /// <summary>A secret without a previous value.</summary>
    public RotatingSecret(string current)
        : this(new CurrentAndPreviousSecret(current))
    {
    }

    /// <summary>The current and the previous secret, read in one step.</summary>
    public CurrentAndPreviousSecret Value => _value;

    /// <inheritdoc cref="CurrentAndPreviousSecret.Current"/>
    public string Current => _value.Current;

    /// <summary>
    /// Reports later changes of the secret in their order, on the thread that makes them. Subscribe before reading <see cref="Value"/>, so that no change is
    /// missed.
    /// </summary>
    public IDisposable Subscribe(Action<CurrentAndPreviousSecret> changed)
    {
        var subscription = new SecretChangeSubscription(this, changed);
        lock (_subscribing)
        {
            _subscriptions = [.. _subscriptions, subscription];
        }

        return subscription;
    }

    /// <summary>Replaces the secret and notifies the subscribers. Returns false if the secret is unchanged.</summary>
    public bool Change(CurrentAndPreviousSecret value)
    {
        lock (_changing)
        {
            if (Interlocked.Exchange(ref _value, value) == value)
            {
                return false;
            }

            foreach (var subscription in _subscriptions)
            {
                subscription.Notify(value);
            }

            return true;
        }
    }

    /// <summary>Returns a placeholder text that never shows the secret.</summary>
    public override string ToString() => _value.ToString();

    private sealed class SecretChangeSubscription(RotatingSecret secret, Action<CurrentAndPreviousSecret> changed) : IDisposable
    {
        public void Notify(CurrentAndPreviousSecret value) => changed(value);

        public void Dispose()
        {
            lock (secret._subscribing)
            {
                secret._subscriptions = Array.FindAll(secret._subscriptions, other => other != this);
            }
        }
    }
}
