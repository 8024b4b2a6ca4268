namespace AkkaKv.Platform;

/// <summary>A secret that can change while the process runs. Safe from any thread.</summary>
public sealed class RotatingSecret(SecretPair initial)
{
    private readonly Lock _changing = new();
    private readonly Lock _subscribing = new();
    private volatile SecretPair _value = initial;
    private volatile Subscription[] _subscriptions = [];

    /// <summary>A secret without a previous value.</summary>
    public RotatingSecret(string current)
        : this(new SecretPair(current))
    {
    }

    /// <summary>The current and the previous secret, read in one step.</summary>
    public SecretPair Value => _value;

    /// <inheritdoc cref="SecretPair.Current"/>
    public string Current => _value.Current;

    /// <summary>
    /// Reports later changes of the secret in their order, on the thread that makes them. Subscribe before reading <see cref="Value"/>, so that no change is
    /// missed.
    /// </summary>
    public IDisposable Subscribe(Action<SecretPair> changed)
    {
        var subscription = new Subscription(this, changed);
        lock (_subscribing)
        {
            _subscriptions = [.. _subscriptions, subscription];
        }

        return subscription;
    }

    /// <summary>Replaces the secret and notifies the subscribers. Returns false if the secret is unchanged.</summary>
    public bool Change(SecretPair value)
    {
        lock (_changing)
        {
            if (Interlocked.Exchange(ref _value, value) == value)
            {
                return false;
            }

            foreach (var subscription in _subscriptions)
            {
                subscription.Tell(value);
            }

            return true;
        }
    }

    /// <summary>Returns a placeholder text that never shows the secret.</summary>
    public override string ToString() => _value.ToString();

    private sealed class Subscription(RotatingSecret secret, Action<SecretPair> changed) : IDisposable
    {
        public void Tell(SecretPair value) => changed(value);

        public void Dispose()
        {
            lock (secret._subscribing)
            {
                secret._subscriptions = Array.FindAll(secret._subscriptions, other => other != this);
            }
        }
    }
}
